package dev.logkv.engine.write;

import dev.logkv.engine.task.Scheduler;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets a transaction that has conflicted run again on top of the pending group of synced writes,
 * and join that group. Otherwise only one of the transactions on a contended key would commit per
 * fsync. The sync task waits briefly for the commit; one that comes later is queued as usual.
 *
 * <p>The transaction reads writes that are not durable yet, so nothing that it finds may leave
 * {@code transact} before they are visible. Thread-safe.
 */
public final class Invitation {

    /** Enough to wake a thread and run a quick transaction. All writers wait meanwhile. */
    private static final long WAIT_MILLIS = 2;

    private final long sequence;
    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

    // Guarded by this.
    private @Nullable PendingWrite commit;
    private boolean hasExpired;

    Invitation(long sequence) {
        this.sequence = sequence;
    }

    /** Returns the sequence number of the group's last operation, at which to read. */
    public long sequence() {
        return sequence;
    }

    /** Hands a commit to the sync task; returns false if that no longer waits. */
    synchronized boolean accept(PendingWrite write) {
        if (hasExpired || answered.isDone()) {
            return false;
        }
        commit = write;
        return answered.complete(true);
    }

    /** Ends the sync task's wait, unless a commit has. */
    public void decline() {
        answered.complete(false);
    }

    /** Waits briefly, and returns the commit, or null if none came. For the sync task. */
    @Nullable PendingWrite await(Scheduler scheduler) {
        scheduler.await(answered, WAIT_MILLIS);
        synchronized (this) {
            hasExpired = true;
            return commit;
        }
    }
}
