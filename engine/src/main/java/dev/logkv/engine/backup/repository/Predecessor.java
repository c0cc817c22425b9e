package dev.logkv.engine.backup.repository;

import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;

/**
 * Watches a repository's writer, so that a copy does not displace a store that is running. The
 * writer counts as gone once it has missed its heartbeat. A wrong verdict loses nothing, because
 * the writer stays a member. Engine threads only; not thread-safe.
 */
public final class Predecessor {
    /** How late a running writer's heartbeat may be. */
    public static final long LATE_MILLIS = 30_000;

    static final long SILENCE_MILLIS = HeadChain.HEARTBEAT_MILLIS + LATE_MILLIS;

    private final Scheduler scheduler;

    /** The number of the head that was last seen, or -1. */
    private long number = -1;

    // When the first head was seen, when it was last seen to change, and until when the writer may
    // be alive, on the scheduler's clock.
    private long firstMillis;
    private long changedMillis;
    private long dueMillis = Long.MIN_VALUE;

    /**
     * Whether the last check has found the writer gone. If another follows, the claim has failed.
     */
    private boolean hasPassed;

    /** Whether a claim has failed, perhaps for lack of room, which also stops heartbeats. */
    private boolean mayBeFull;

    Predecessor(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Notes a failure of the storage. It may have silenced the writer, which gets time to retry.
     */
    void noteFailure() {
        dueMillis = Math.max(dueMillis, scheduler.millis() + LATE_MILLIS);
    }

    /**
     * Returns whether the writer of the head that was last read may be alive. One that was seen
     * running may also be restarting.
     */
    boolean mayRun(Repository repository) throws IOException {
        HeadChain chain = repository.catalog().chain();
        boolean isRemote = !repository.objects().isLocal();
        long now = scheduler.millis();
        if (number < 0 && !repository.isHeld()) {
            return false;
        } else if (number < 0) {
            dueMillis =
                    Math.max(dueMillis, now + SILENCE_MILLIS - (isRemote ? chain.ageMillis() : 0));
            firstMillis = now;
            changedMillis = now;
        } else if (chain.number() != number) {
            dueMillis = now + SILENCE_MILLIS;
            changedMillis = now;
        }
        number = chain.number();
        if (hasPassed && isRemote) {
            mayBeFull = true;
            noteFailure();
        }
        hasPassed = false;
        if (mayBeFull) {
            chain.probe();
        }
        hasPassed = now >= dueMillis;
        return !hasPassed;
    }

    /** Returns whether the writer has run beside the watcher for longer than a restart takes. */
    boolean hasStayed() {
        return changedMillis > firstMillis + SILENCE_MILLIS;
    }
}
