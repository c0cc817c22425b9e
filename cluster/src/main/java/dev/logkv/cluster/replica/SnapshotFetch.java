package dev.logkv.cluster.replica;

import dev.logkv.LogKV;
import dev.logkv.Verification;
import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies a checkpoint from another node, a chunk at a time. Any thread may read its progress.
 *
 * <p>Each call of {@link #run} is one <i>pass</i>. Another pass may follow after a failure, or to
 * get a newer checkpoint. It reuses the immutable files already copied, so the passes get shorter,
 * unless the source's compactions replace files faster than they are copied.
 */
final class SnapshotFetch {
    /** The table format of this release. A source refuses a receiver with an older one. */
    static final int TABLE_FORMAT = 5;

    private record RemoteFile(String name, long bytes) {}

    private static final long LOG_NANOS = 10_000_000_000L;

    private final Peers peers;
    private final Placement.Member member;
    private final String source;
    private final BooleanSupplier isCancelled;
    private final NodeClock clock;
    private final Consumer<String> log;
    private volatile long index = -1;
    private volatile long totalBytes;
    private final AtomicLong progressBytes = new AtomicLong();

    /**
     * The immutable files that have been copied completely. A later pass reuses them, unless the
     * source has reopened its store.
     */
    private final Set<RemoteFile> kept = new HashSet<>();

    private @Nullable UUID opening;
    private boolean hasAdvanced;
    private boolean isVerified;
    private long loggedNanos;

    SnapshotFetch(
            Peers peers,
            Placement.Member source,
            NodeClock clock,
            Consumer<String> log,
            BooleanSupplier isCancelled) {
        this.peers = peers;
        member = source;
        this.source = source.address().forNodes();
        this.clock = clock;
        this.log = log;
        this.isCancelled = isCancelled;
    }

    /**
     * Copies a checkpoint into {@code target}, and fsyncs it. The first complete copy is also
     * verified.
     *
     * @param isCleared false if this node has no Raft files for the shard, and the leader must
     *     first confirm that it is not a voter
     * @param indexMin the lowest applied index that the checkpoint may have
     */
    void run(int shard, boolean isCleared, long indexMin, Path target) throws IOException {
        index = -1;
        loggedNanos = clock.nanos();
        hasAdvanced = false;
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
                                        .putLong(indexMin)
                                        .putInt(TABLE_FORMAT));
        UUID session = manifest.getUuid();
        try {
            index = manifest.getLong();
            List<RemoteFile> files =
                    manifest.getAll(() -> new RemoteFile(manifest.getString(), manifest.getLong()));
            totalBytes = files.stream().mapToLong(RemoteFile::bytes).sum();
            keepOnly(files, manifest.getUuid(), target);
            checkSpace(target);
            for (int i = 0; i < files.size(); i++) {
                if (!kept.contains(files.get(i))) {
                    copy(session, i, files.get(i), target);
                    hasAdvanced |= isImmutable(files.get(i), files) && kept.add(files.get(i));
                }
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
        // Verify only the first complete pass. Verifying takes so long that every later pass could
        // again fall behind the leader's log.
        if (!isVerified) {
            verify(target);
        }
    }

    Placement.Member source() {
        return member;
    }

    /** Returns whether the last pass has copied files that the next one can keep. */
    boolean hasAdvanced() {
        return hasAdvanced;
    }

    /** Returns a lower bound of the snapshot's applied index, or -1 before it is known. */
    long index() {
        return index;
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Returns the bytes received or, during the verification, the bytes verified. */
    long progressBytes() {
        return progressBytes.get();
    }

    private void verify(Path target) {
        Verification verification = LogKV.verify(target, this::verifying);
        if (!verification.isSound()) {
            kept.clear();
            hasAdvanced = false;
            throw new RetryException(
                    "the snapshot is corrupt: " + verification.problems().getFirst().message());
        }
        progressBytes.set(totalBytes);
        isVerified = true;
    }

    private void verifying(long done, long total) {
        checkCancelled();
        // Scale the progress to the snapshot's size, because the verifier's total grows at first,
        // and counts some files twice.
        long verified = (long) ((double) done / Math.max(total, totalBytes) * totalBytes);
        progressBytes.set(verified);
        logProgress("verified", verified);
    }

    private void logProgress(String verb, long bytes) {
        if (clock.nanos() - loggedNanos >= LOG_NANOS) {
            loggedNanos = clock.nanos();
            log.accept(
                    String.format(
                            Locale.ROOT,
                            "%s %,d of %,d bytes of a snapshot from %s",
                            verb,
                            bytes,
                            totalBytes,
                            member));
        }
    }

    /** Deletes all files in the target directory that cannot be reused for the new checkpoint. */
    private void keepOnly(List<RemoteFile> files, UUID sourceOpening, Path target)
            throws IOException {
        kept.retainAll(sourceOpening.equals(opening) ? Set.copyOf(files) : Set.of());
        opening = sourceOpening;
        isVerified &= !kept.isEmpty();
        progressBytes.set(kept.stream().mapToLong(RemoteFile::bytes).sum());
        DurableFiles.createDirectories(target);
        for (String name : DurableFiles.list(target)) {
            Path path = target.resolve(name);
            if (!kept.contains(new RemoteFile(name, Files.size(path)))) {
                DurableFiles.deleteRecursively(path);
            }
        }
    }

    /**
     * Returns whether a file never changes: a table, a value segment, or any log segment but the
     * last.
     */
    private static boolean isImmutable(RemoteFile file, List<RemoteFile> files) {
        String name = file.name();
        return name.endsWith(".table")
                || name.endsWith(".values")
                || (name.endsWith(".log")
                        && files.stream()
                                .map(RemoteFile::name)
                                .anyMatch(other ->
                                        other.endsWith(".log") && other.compareTo(name) > 0));
    }

    /**
     * Throws if the rest of the snapshot does not fit, since a full disk would stop the node's
     * other replicas.
     */
    private void checkSpace(Path target) throws IOException {
        if (Files.getFileStore(target).getUsableSpace()
                < totalBytes - progressBytes() + ShardReplica.RESERVE_BYTES) {
            throw new RetryException("this node's disk has no room for the snapshot");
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
                logProgress("received", progressBytes.addAndGet(chunk.length));
            }
        }
        DurableFiles.sync(path);
    }

    private void checkCancelled() {
        if (isCancelled.getAsBoolean()) {
            throw new RetryException("the snapshot is no longer needed");
        }
    }
}
