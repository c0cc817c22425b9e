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
 * Where a {@link Lane} reads and commits: a local store, or a replica of a shard. All that differs
 * between the kinds of lanes is decided here. The defaults are those of a lane without data.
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
     * Returns whether the store is read-only, so that an application may refresh it at any time.
     */
    default boolean isRefreshed() {
        return false;
    }

    /** Returns what limits the size of a round. Rounds commit through {@link #commit}. */
    default Committer committer() {
        return NoData.COMMITTER;
    }

    /**
     * Starts a round, and returns its time in epoch milliseconds.
     *
     * @param distrust runs if the data may have changed other than by this lane's rounds
     */
    default long beginRound(long clockMillis, Runnable distrust) {
        return clockMillis;
    }

    /** Proposes a later time for the rest of the round, and returns the time that applies. */
    default long advanceRound(long millis) {
        return millis;
    }

    /** Returns whether the current round must not write, and others change the store meanwhile. */
    default boolean isFollower() {
        return false;
    }

    /** Makes a follower's round read one state of the store. */
    default void isolate(Overlay overlay) {
        overlay.isolateRound();
    }

    /** Begins the round of the lane's rank index, and returns the rank trees that commands use. */
    default RankView beginRankRound(RankIndex own) {
        own.beginRound(!isFollower() && !isRefreshed());
        return own;
    }

    /** Returns null on a standalone server. */
    default @Nullable Topology topology() {
        return null;
    }

    /** Returns the number of the cluster's shards; 0 on a standalone server. */
    default int shardCount() {
        Topology topology = topology();
        return topology == null ? 0 : topology.shards().size();
    }

    /** Returns the index of its shard; 0 for a standalone store. */
    default int shard() {
        return 0;
    }

    /** Returns the slots whose keys the store has now. A split narrows them. */
    default SlotRange slots() {
        return SlotRange.ALL;
    }

    /** Returns null unless the store is that of a shard that can split. */
    default @Nullable Splitting splitting() {
        return null;
    }

    /**
     * Returns whether a shard thread can run a request. If the shard has split since the request
     * was routed, the dispatcher has it routed again instead.
     *
     * @param slots those of the current round
     */
    default boolean runsOnThread(Run request, ClientSession session, SlotRange slots) {
        return request.isShardLocal(session) && request.shard().equals(slots);
    }

    /** Returns how much memory a request may take on a shard thread. */
    default long offloadBytesMax(Limits limits) {
        return limits.shareBytes();
    }

    /** Returns the data that {@link EarlierState} serves during an offload, or null for none. */
    default @Nullable Overlay freeze(Overlay overlay) {
        return null;
    }

    /**
     * Commits a round. The result completes on any thread when its replies may be sent.
     *
     * @param usedData whether a reply needs the proof that the round's data was current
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

    /** Returns the errors that replace the dependent replies of a failed round. */
    default Function<Outbox.Dependence, String> errorsOf(Throwable failure, Failures failures) {
        String error = failures.ofCommit(failure);
        return _ -> error;
    }
}
