package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.node.Failures;
import dev.logkv.server.rank.RankIndex;
import dev.logkv.server.rank.RankView;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.Overlay;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where a {@link Lane} reads and commits: a local store, or a replica of a shard. A lane runs
 * commands in {@linkplain Lane rounds}. This interface covers all differences between the kinds of
 * lanes, and its default methods describe a lane without data.
 */
public interface Backend {

    /** Returns the store, or null for a lane without data. */
    default @Nullable LogKV store() {
        return null;
    }

    /** Returns whether there is a store, and no other lane writes to it. */
    default boolean ownsStore() {
        return store() != null;
    }

    /** Returns whether only this lane's rounds change the store: no replication and no refresh. */
    default boolean isOnlyWriter() {
        return false;
    }

    /**
     * Returns whether the store was opened read-only. The application can refresh such a store at
     * any time, which changes the data that the lane sees.
     */
    default boolean isRefreshed() {
        return false;
    }

    /**
     * Returns the committer, whose size limit bounds a round. Rounds do not commit through it
     * directly, but through {@link #commit}.
     */
    default Committer committer() {
        return NoData.COMMITTER;
    }

    /**
     * Starts a round, and returns its time in epoch milliseconds.
     *
     * @param distrust invalidates the lane's watches and caches. It is called if anything but this
     *     lane's rounds may have changed the data
     */
    default long beginRound(long clockMillis, Runnable distrust) {
        return clockMillis;
    }

    /** Proposes a later time for the rest of the round, and returns the time that applies. */
    default long advanceRound(long millis) {
        return millis;
    }

    /**
     * Returns whether the current round is read-only, because another writer changes the store
     * while it runs.
     */
    default boolean isFollower() {
        return false;
    }

    /** Makes a follower's round read one snapshot of the store. */
    default void isolate(Overlay overlay) {
        overlay.isolateRound();
    }

    /**
     * Tells the lane's {@link RankIndex} that a round begins. Returns the rank trees (position
     * indexes of large sorted sets) that the round's commands use.
     */
    default RankView beginRankRound(RankIndex own) {
        own.beginRound(!isFollower() && !isRefreshed());
        return own;
    }

    /** Returns the cluster's topology, or null on a standalone server. */
    default @Nullable Topology topology() {
        return null;
    }

    /** See {@link dev.logkv.server.spi.Cluster#raiseFormat}. Any thread may call this. */
    default CompletableFuture<@Nullable Void> raiseFormat(int format) {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the number of the cluster's shards; 0 on a standalone server. */
    default int shardCount() {
        Topology topology = topology();
        return topology == null ? 0 : topology.shards().size();
    }

    /** Returns the index of the lane's shard; 0 for a standalone store. */
    default int shard() {
        return 0;
    }

    /** Returns the slots whose keys the store has now. A split narrows them. */
    default SlotRange slots() {
        return SlotRange.ALL;
    }

    /**
     * Returns the operations for splitting the shard, or null unless this is a shard that can
     * split.
     */
    default @Nullable Splitting splitting() {
        return null;
    }

    /**
     * Returns whether a shard thread can run a request. If the shard has split since the request
     * was routed, the dispatcher has it routed again instead.
     *
     * @param slots the hash slots that the shard owns in the current round
     */
    default boolean runsOnThread(Run request, ClientSession session, SlotRange slots) {
        return request.isShardLocal(session) && request.shard().equals(slots);
    }

    /** Returns how much memory a request may take on a shard thread. */
    default long offloadBytesMax(Limits limits) {
        return limits.shareBytes();
    }

    /**
     * Returns a frozen copy of the overlay, from which {@link EarlierState} serves reads while a
     * shard thread runs the lane's requests. Returns null if reads must wait instead.
     */
    default @Nullable Overlay freeze(Overlay overlay) {
        return null;
    }

    /**
     * Commits a round. The result completes on any thread when its replies may be sent.
     *
     * @param usedData whether a reply depends on the data, so that a leader must confirm its
     *     leadership even if the round has no writes
     */
    default CompletableFuture<@Nullable Void> commit(Effects effects, boolean usedData) {
        return committer().commit(effects);
    }

    /**
     * Handles a failed commit.
     *
     * @param distrust see {@link #beginRound}
     * @param endRound must run once on the event loop, now or later
     */
    default void afterFailure(Throwable failure, Runnable distrust, Runnable endRound) {
        endRound.run();
    }

    /**
     * Returns a function that gives the error to send instead of each reply that depends on a
     * failed commit.
     */
    default Function<Outbox.Dependence, String> errorsOf(Throwable failure, Failures failures) {
        String error = failures.ofCommit(failure);
        return _ -> error;
    }
}
