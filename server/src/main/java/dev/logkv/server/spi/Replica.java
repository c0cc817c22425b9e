package dev.logkv.server.spi;

import dev.logkv.LogKV;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of one shard. Its {@link #commit} succeeds only if a majority has fsynced the
 * effects, and the round saw all earlier commits. A round without changes needs no fsync, but the
 * same proof, which is how reads are linearizable. It fails with {@link NotCommittedException}.
 */
public interface Replica extends Committer {
    /** The reserved bucket with the cluster's own records. */
    String STATE_BUCKET = "cluster.state";

    int shard();

    /** Returns the store, which only commits may change. Any thread may call this. */
    LogKV store();

    /**
     * Starts a round, before it reads any data. The round may be abandoned without a commit.
     *
     * @param millis the node's clock, in epoch milliseconds
     * @return null if this replica does not lead the shard now
     */
    @Nullable Lead beginRound(long millis);

    /** Raises the time that the current round commits with, because its requests use that time. */
    default void advanceRound(long millis) {}

    /** Brings a follower up to date. The result completes on any thread. Calls do not overlap. */
    default CompletableFuture<Freshness> catchUp() {
        return CompletableFuture.completedFuture(Freshness.CURRENT);
    }

    /** Returns the time of the last applied round, for the reads of a follower. */
    long appliedMillis();

    /**
     * Returns a number that grows with the term of the last applied entry, and with each recovery
     * of the shard. Any thread may call this.
     */
    default long appliedTerm() {
        return 0;
    }

    /**
     * Returns the slots as of the last applied entry, or null if they are always those of the
     * topology. Any thread may call this.
     */
    default @Nullable SlotRange slots() {
        return null;
    }

    /**
     * Returns a count of the other replicas that are known to have fsynced and applied all that
     * this one has applied by now. The count rises as they catch up, and is cheap to read.
     */
    default IntSupplier trackReplication() {
        return () -> 0;
    }

    /**
     * Reports the commits from now on to an observer. A commit that may already be in progress is
     * reported at once, without its changes. Returns false if this is not supported.
     */
    default boolean observe(Observer observer) {
        return false;
    }

    /** Returns null if the shard never splits. */
    default @Nullable Splitting splitting() {
        return null;
    }

    /**
     * The leadership under which a round runs.
     *
     * @param epoch changes whenever the data may have changed other than by commits that this
     *     object has reported as successful
     * @param millis the time of the round, which is not before that of any earlier one, unless the
     *     clocks of most nodes were set back
     */
    record Lead(long epoch, long millis) {}

    /**
     * A listener that the applying thread calls before it writes a commit to the replica's store.
     */
    interface Observer {
        /** The changes become the store's next write after a sequence number. */
        void beforeApply(long sequence, List<Effects.Changes> changes);

        /** The store has not accepted the changes that were reported last. */
        void applyFailed();
    }

    /** How a {@link #catchUp} has ended. */
    enum Freshness {
        /** The store has every write that was acknowledged before it began. */
        CURRENT,
        /**
         * It lacks writes that a leader has, has not caught up since its start, or has stopped.
         * Reads are redirected.
         */
        BEHIND,
        /**
         * No leader has answered in time. The store is read as it is, if stale reads are allowed.
         */
        CUT_OFF
    }
}
