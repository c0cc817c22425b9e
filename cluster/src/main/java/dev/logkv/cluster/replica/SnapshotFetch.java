package dev.logkv.cluster.replica;

import dev.logkv.LogKV;
import dev.logkv.Verification;
import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Copies one checkpoint from another node, a chunk at a time. Any thread may read its progress. */
final class SnapshotFetch {
    private record RemoteFile(String name, long bytes) {}

    private final Peers peers;
    private final String source;
    private final BooleanSupplier isCancelled;
    private volatile long index = -1;
    private volatile long totalBytes;
    private final AtomicLong receivedBytes = new AtomicLong();

    SnapshotFetch(Peers peers, Placement.Member source, BooleanSupplier isCancelled) {
        this.peers = peers;
        this.source = source.address().forNodes();
        this.isCancelled = isCancelled;
    }

    /**
     * Creates a directory with a durable and verified store.
     *
     * @param isCleared false if the leader has yet to confirm that a replica without Raft files is
     *     not a voter
     * @param indexMin the lowest applied index that is useful
     */
    void run(int shard, boolean isCleared, long indexMin, Path target) throws IOException {
        Decoder manifest =
                peers.network()
                        .call(
                                source,
                                PeerNetwork.Method.OPEN_SNAPSHOT,
                                peers.request()
                                        .putInt(shard)
                                        .putString(peers.self().id())
                                        .putAddress(peers.self().address())
                                        .putBoolean(isCleared)
                                        .putLong(indexMin));
        UUID session = manifest.getUuid();
        try {
            index = manifest.getLong();
            List<RemoteFile> files =
                    manifest.getAll(() -> new RemoteFile(manifest.getString(), manifest.getLong()));
            totalBytes = files.stream().mapToLong(RemoteFile::bytes).sum();
            DurableFiles.createDirectories(target);
            checkSpace(target);
            for (int i = 0; i < files.size(); i++) {
                copy(session, i, files.get(i), target);
            }
            DurableFiles.sync(target);
        } finally {
            var _ =
                    peers.network()
                            .send(
                                    source,
                                    PeerNetwork.Method.CLOSE_SNAPSHOT,
                                    peers.request().putUuid(session));
        }
        Verification verification = LogKV.verify(target, (_, _) -> checkCancelled());
        if (!verification.isSound()) {
            throw new RetryException(
                    "the snapshot is corrupt: " + verification.problems().getFirst().message());
        }
    }

    /** Returns a lower bound of the snapshot's applied index, or -1 before it is known. */
    long index() {
        return index;
    }

    long totalBytes() {
        return totalBytes;
    }

    long receivedBytes() {
        return receivedBytes.get();
    }

    /** The node's other replicas would stop if the snapshot filled the disk. */
    private void checkSpace(Path target) throws IOException {
        if (Files.getFileStore(target).getUsableSpace() < totalBytes + ShardReplica.RESERVE_BYTES) {
            throw new RetryException("this node's disk has no room for it");
        }
    }

    private void copy(UUID session, int number, RemoteFile file, Path target) throws IOException {
        Path path = target.resolve(file.name()).normalize();
        if (!target.normalize().equals(path.getParent())) {
            throw new IllegalStateException("the snapshot has the unexpected file " + file.name());
        }
        try (OutputStream out = Files.newOutputStream(path, StandardOpenOption.CREATE_NEW)) {
            for (long offset = 0; offset < file.bytes(); offset += SnapshotSource.CHUNK_BYTES) {
                checkCancelled();
                byte[] chunk =
                        peers.network()
                                .call(
                                        source,
                                        PeerNetwork.Method.READ_SNAPSHOT,
                                        peers.request()
                                                .putUuid(session)
                                                .putInt(number)
                                                .putLong(offset))
                                .getArray();
                out.write(chunk);
                receivedBytes.addAndGet(chunk.length);
            }
        }
        DurableFiles.sync(path);
    }

    private void checkCancelled() {
        if (isCancelled.getAsBoolean()) {
            throw new RetryException("it is no longer needed");
        }
    }
}
