package dev.logkv.server.spi;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One node's part of a cluster. Thread-safe. Only {@link #handOver} and {@link #close} block. A
 * returned future completes on any thread, within a bounded time; it fails with an {@link
 * IllegalStateException} whose message is meant for the operator.
 */
public interface Cluster extends AutoCloseable {
    /** Starts the replicas. It is called once. */
    void start(Observer observer);

    /** Returns what this node currently knows, which may be stale. This is cheap. */
    Topology topology();

    /**
     * Sets the function that returns this node's {@link BackupState} for a shard index. The
     * function must not block.
     */
    void reportBackups(IntFunction<BackupState> states);

    /** Sends a message to the observers of all other nodes, at most once and in order. */
    void publish(Publication publication);

    /** Replicates an entry of {@link Topology#settings}. */
    CompletableFuture<@Nullable Void> configure(String name, String value);

    /**
     * Raises the {@linkplain Topology#format format}, after which no node of a release without it
     * can join. The result fails unless every member is reachable and supports that format.
     */
    CompletableFuture<@Nullable Void> raiseFormat(int format);

    /**
     * Reassigns a member's replicas. They then move in the background, after which the member
     * leaves the topology.
     */
    CompletableFuture<@Nullable Void> remove(String memberId);

    /**
     * Cancels a member's removal. The member keeps the replicas that no other member has taken over
     * yet.
     */
    CompletableFuture<@Nullable Void> cancelRemoval(String memberId);

    /** Makes one of a shard's assigned members its preferred leader, which then takes over. */
    CompletableFuture<@Nullable Void> moveLeader(int shard, String memberId);

    /**
     * Reassigns one replica or leader, which then moves in the background. Call it again when all
     * shards are {@linkplain Topology.Shard#isSettled settled}.
     *
     * @return describes the move; empty if the cluster is balanced
     */
    CompletableFuture<Optional<String>> rebalance();

    /**
     * Begins to split the largest shard, if there are fewer than {@code shards} shards. The split
     * continues in the background, unless that shard's leader changes first. Call it again when all
     * shards are settled.
     *
     * @return describes the split; empty if there are enough shards
     */
    CompletableFuture<Optional<String>> split(int shards);

    /** Restarts a shard that has lost its majority for good, from one member's replica. */
    CompletableFuture<@Nullable Void> recover(int shard, String memberId);

    /**
     * Reads all data of this node's replicas, and returns their digests. Unlike the other futures,
     * the result has no time limit.
     */
    CompletableFuture<List<Digest>> digests();

    /** Passes the leadership of all shards to other nodes if possible, and does not lead again. */
    void handOver();

    /** Stops the replicas and closes their stores, without detaching them. */
    @Override
    void close();

    /**
     * The callbacks through which the cluster notifies the server. Calls come from any thread and
     * must not block.
     */
    interface Observer {
        /**
         * Called when a local replica becomes available. At most one replica per shard is attached
         * at a time.
         */
        void attach(Replica replica);

        /** Stops using a replica. The result completes when its store is no longer read. */
        CompletableFuture<@Nullable Void> detach(Replica replica);

        /** Called when a leader, the members or a setting may have changed. */
        void topologyChanged();

        /**
         * Returns why this server could not serve one more shard, or null. It may read the disk.
         */
        @Nullable String objectionToSplit();

        /** Receives a message that another node has published. */
        void received(Publication publication);

        /** Called when the node was removed from the cluster. The server must stop. */
        void removed();

        /** Called when the node cannot continue. The server must stop. */
        void failed(RuntimeException cause);
    }

    /** A pub/sub message. The arrays must not change. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Publication(byte[] channel, byte[] payload, boolean isSharded) {
        /** The limit for the channel and the payload together. */
        public static final int BYTES_MAX = 3 << 20;
    }

    /**
     * A hash of a replica's data. Replicas with the same index have the same hash.
     *
     * @param index the log index of the last change
     */
    record Digest(int shard, long index, String hash) {}
}
