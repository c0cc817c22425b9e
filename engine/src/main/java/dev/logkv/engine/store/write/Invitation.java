package dev.logkv.engine.store.write;

import dev.logkv.engine.base.task.Scheduler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An offer to a transaction that has conflicted: it may run again at once, read the synced writes
 * that await the next fsync, and commit with that same fsync. Otherwise only one of the
 * transactions on a contended key would commit per fsync. The sync task waits briefly for the
 * commit; a late commit is queued as usual.
 *
 * <p>The transaction reads writes that are not durable yet, so {@code transact} must not return the
 * transaction's result or exception before those writes are visible. Thread-safe.
 */
public final class Invitation {

    /**
     * How long the sync task waits for the commit: enough to wake a thread and run a quick
     * transaction. All writers are blocked meanwhile.
     */
    private static final long WAIT_MILLIS = 2;

    private final long sequence;
    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

    // Guarded by this.
    private @Nullable PendingWrite commit;
    private boolean hasExpired;

    Invitation(long sequence) {
        this.sequence = sequence;
    }

    /**
     * Returns the sequence number at which the transaction reads: the last in the pending group.
     */
    public long sequence() {
        return sequence;
    }

    /** Hands a commit to the sync task. Returns false if the task has stopped waiting. */
    synchronized boolean accept(PendingWrite write) {
        if (hasExpired || answered.isDone()) {
            return false;
        }
        commit = write;
        return answered.complete(true);
    }

    /** Tells the sync task that no commit will come. Does nothing after {@link #accept}. */
    public void decline() {
        answered.complete(false);
    }

    /** Waits briefly, and returns the commit, or null if none came. Called by the sync task. */
    @Nullable PendingWrite await(Scheduler scheduler) {
        scheduler.await(answered, WAIT_MILLIS);
        synchronized (this) {
            hasExpired = true;
            return commit;
        }
    }
}
