package dev.logkv.server.spi;

import dev.logkv.LogKV;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of one shard. The server runs commands on it in rounds (see
 * docs/reference/glossary.md).
 *
 * <p>A {@link #commit} succeeds only if a majority has fsynced the round's writes, and the round
 * saw all earlier commits. Otherwise it fails with {@link NotCommittedException}. A read-only round
 * needs no fsync, but must also prove that it saw all earlier commits, which makes reads
 * linearizable.
 */
public interface Replica extends Committer {
    /** The reserved bucket with the cluster's own records. */
    String STATE_BUCKET = "cluster.state";

    int shard();

    /** Returns the store, which only commits may change. Any thread may call this. */
    LogKV store();

    /** Returns which of the store's writes are not those of clients. Any thread may call this. */
    default ReplicaUpkeep upkeep() {
        return new ReplicaUpkeep();
    }

    /**
     * Starts a round, before it reads any data. The round may be abandoned without a commit.
     *
     * @param millis the node's clock, in epoch milliseconds
     * @return null if this replica does not lead the shard now
     */
    @Nullable Lead beginRound(long millis);

    /**
     * Advances the current round's commit timestamp to {@code millis}, because a request of the
     * round has run at that later time.
     */
    void advanceRound(long millis);

    /** Brings a follower up to date. The result completes on any thread. Calls do not overlap. */
    CompletableFuture<Freshness> catchUp();

    /** Returns the time of the last applied round, for the reads of a follower. */
    long appliedMillis();

    /**
     * Returns a time of the cluster's clock before which the store has every acknowledged write, in
     * epoch milliseconds, or 0 if none is known now. Any thread may call this.
     */
    long completeMillis();

    /**
     * Returns a number that grows with the term of the last applied entry, and with each recovery
     * of the shard. Any thread may call this.
     */
    long appliedTerm();

    /**
     * Returns the shard's hash slots as of the last applied entry, or null if they always match the
     * topology. Any thread may call this.
     */
    @Nullable SlotRange slots();

    /**
     * Notes this replica's applied log position, and returns a supplier of the number of other
     * replicas known to have fsynced and applied the log up to there. The supplier is cheap to
     * call.
     */
    IntSupplier trackReplication();

    /**
     * Reports the commits from now on to an observer. A commit that may already be in progress is
     * reported at once, without its changes.
     */
    void observe(Observer observer);

    /** Sets what this replica waits for before it transfers its leadership on purpose. */
    void beforeHandover(Drain drain);

    /** Finishes the work that a change of the leader would repeat. Any thread may call it. */
    interface Drain {
        /** Begins no further such work. The result completes when all of it is finished. */
        CompletableFuture<?> begin();

        /** Ends the drain, whether or not the leader has changed. */
        void end();
    }

    /** Returns the interface for splitting this shard, or null if the shard never splits. */
    @Nullable Splitting splitting();

    /**
     * The leadership under which a round runs.
     *
     * @param epoch a number that stays the same only while all changes to the data come from this
     *     object's successful commits
     * @param millis the time of the round, which is not before that of any earlier one, unless the
     *     clocks of most nodes were set back
     */
    record Lead(long epoch, long millis) {}

    /**
     * A listener that the applying thread calls before it writes a commit to the replica's store.
     */
    interface Observer {
        /**
         * Reports changes that are about to be written to the store.
         *
         * @param sequence the store's sequence number just before that write
         */
        void beforeApply(long sequence, List<Effects.Changes> changes);

        /** Reports that writing the changes of the last {@link #beforeApply} has failed. */
        void applyFailed();
    }

    /** How a {@link #catchUp} has ended. */
    enum Freshness {
        /** The store has every write that was acknowledged before the catch-up began. */
        CURRENT,
        /**
         * The replica lacks writes that a leader has, has not caught up since its start, or has
         * stopped. Reads are redirected.
         */
        BEHIND,
        /**
         * No leader has answered in time. The store is read as it is, if stale reads are allowed.
         */
        CUT_OFF
    }
}
