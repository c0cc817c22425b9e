package dev.logkv.cluster.replica;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.base.RetryException;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.cluster.raft.Peers;
import dev.logkv.cluster.raft.Voter;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lets other nodes read checkpoints of this node's stores. A checkpoint is made only when one is
 * asked for, and consists mostly of hard links. Thread-safe.
 */
public final class SnapshotSource {
    static final int CHUNK_BYTES = 1 << 20;

    /** A checkpoint that is not read for this long is deleted. */
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private record Session(Path directory, List<Path> files, AtomicLong usedNanos) {}

    private final Path root;
    private final IntFunction<@Nullable ShardReplica> replicas;
    private final Peers peers;
    private final ClusterView view;
    private final NodeClock clock;
    private final Map<UUID, Session> sessions = new ConcurrentHashMap<>();

    /**
     * Creates the source of a node.
     *
     * @param root the directory for the checkpoints, which is emptied at the start
     * @param replicas returns the node's running replica of a shard, or null
     */
    public SnapshotSource(
            Path root,
            IntFunction<@Nullable ShardReplica> replicas,
            Peers peers,
            ClusterView view,
            NodeClock clock) {
        this.root = root;
        this.replicas = replicas;
        this.peers = peers;
        this.view = view;
        this.clock = clock;
    }

    public void start() throws IOException {
        DurableFiles.deleteTree(root);
        peers.serve(PeerNetwork.Method.OPEN_SNAPSHOT, this::open);
        peers.serve(PeerNetwork.Method.READ_SNAPSHOT, this::read);
        peers.serve(PeerNetwork.Method.CLOSE_SNAPSHOT, (request, _) -> close(request.getUuid()));
    }

    public void closeIdle() throws IOException {
        for (Map.Entry<UUID, Session> session : sessions.entrySet()) {
            if (clock.nanos() - session.getValue().usedNanos().get() > IDLE_NANOS_MAX) {
                close(session.getKey());
            }
        }
    }

    private void open(Decoder request, Encoder reply) throws IOException {
        int shard = request.getInt();
        ShardReplica replica = replicas.apply(shard);
        var receiver = Voter.of(request.getString(), request.getAddress());
        boolean isCleared = request.getBoolean();
        long indexMin = request.getLong();
        if (request.getInt() < SnapshotFetch.TABLE_FORMAT) {
            throw new RetryException(
                    "the source node has a newer release, whose tables this node cannot read: upgrade this node first");
        }
        if (replica == null || !replica.store().stats().corruptFiles().isEmpty()) {
            throw new RetryException("the source node has no intact replica");
        }
        if (!isCleared) {
            Voters.checkMayStartAfresh(view, replica, receiver);
        }

        replica.replicaStore().sync();
        long index = replica.replicaStore().synced().index();
        if (index < Math.max(indexMin, 0)) {
            throw new RetryException("the source node's replica is too far behind");
        }
        UUID id = UUID.randomUUID();
        Path directory = Files.createDirectories(root).resolve(id.toString());
        replica.store().checkpoint(directory);
        List<Path> files = DurableFiles.list(directory).stream().map(directory::resolve).toList();

        sessions.put(id, new Session(directory, files, new AtomicLong(clock.nanos())));
        reply.putUuid(id)
                .putLong(index)
                .putAll(
                        files,
                        file ->
                                reply.putString(directory.relativize(file).toString())
                                        .putLong(file.toFile().length()))
                .putUuid(replica.replicaStore().opening());
    }

    private void read(Decoder request, Encoder reply) throws IOException {
        Session session = sessions.get(request.getUuid());
        if (session == null) {
            throw new RetryException("the snapshot has expired");
        }
        session.usedNanos().set(clock.nanos());
        Path path = session.files().get(request.getInt());
        try (var file = new DataInputStream(Files.newInputStream(path))) {
            long offset = request.getLong();
            file.skipNBytes(offset);
            byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, Files.size(path) - offset)];
            file.readFully(chunk);
            reply.putArray(chunk);
        }
    }

    private void close(UUID id) throws IOException {
        Session session = sessions.remove(id);
        if (session != null) {
            DurableFiles.deleteRecursively(session.directory());
        }
    }
}
