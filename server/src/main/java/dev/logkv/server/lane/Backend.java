package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Splitting;
import dev.logkv.server.storage.Overlay;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Where a {@link Lane} reads and commits: a local store, or a replica of a shard. */
public interface Backend {

    /** Returns the store, or null for a lane without data. */
    @Nullable LogKV store();

    /** Returns what limits the size of a round. Rounds commit through {@link #commit}. */
    Committer committer();

    /**
     * Starts a round, and returns its time in epoch milliseconds.
     *
     * @param distrust runs if the data may have changed other than by this lane's rounds
     */
    long beginRound(long clockMillis, Runnable distrust);

    /** Returns whether the current round must not write, and others change the store meanwhile. */
    boolean isFollower();

    /** Makes a follower's round read one state of the store. */
    default void isolate(Overlay overlay) {
        overlay.isolateRound();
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
     * Commits a round. The result completes on any thread when its replies may be sent.
     *
     * @param usedData whether a reply needs the proof that the round's data was current
     */
    CompletableFuture<@Nullable Void> commit(Effects effects, boolean usedData);

    /**
     * Handles a failed commit.
     *
     * @param distrust see {@link #beginRound}
     * @param endRound must run once on the event loop, now or later
     */
    void afterFailure(Throwable failure, Runnable distrust, Runnable endRound);

    /** Returns the errors that replace the dependent replies of a failed round. */
    Function<Outbox.Dependence, String> errorsOf(Throwable failure);
}
