package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Watches the writer that another store or cluster would displace, so that a copy cannot take the
 * repository from a store that is alive. The writer counts as gone if it has released the
 * repository, or has missed its heartbeat. Engine threads only; not thread-safe.
 *
 * <p>A writer that commits while it is watched runs beside the watcher. It is replaced only after
 * what looks like a rolling restart: it soon releases the repository, has no writes that the
 * watcher lacks, and does not return.
 */
public final class Predecessor {
    /** The pause between two attempts of a waiting writer. */
    public static final long POLL_MILLIS = 5_000;

    /** How late a running writer's heartbeat may be. */
    public static final long LATE_MILLIS = 30_000;

    private static final long SILENCE_MILLIS = HeadChain.HEARTBEAT_MILLIS + LATE_MILLIS;

    private final Scheduler scheduler;

    /** The number of the head that was last seen, or -1. */
    private long number = -1;

    // When the first head was seen, and until when the writer may be alive, on the scheduler's
    // clock.
    private long firstMillis;
    private long dueMillis = Long.MIN_VALUE;

    /**
     * Whether the writer was seen with an unreleased head or a lock, has committed, or has run
     * beside the watcher earlier.
     */
    private boolean wasRunning;

    private boolean hasCommitted;

    /** Whether the last check has passed. If another follows, the claim has failed. */
    private boolean hasPassed;

    /**
     * Whether a claim has failed. The repository may then be full, which would also stop a running
     * writer's heartbeats, so their absence does not prove that the writer is gone.
     */
    private boolean mayBeFull;

    /** Thrown while the repository's writer may be alive. A later attempt may succeed. */
    public static final class Waiting extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        Waiting() {
            super(
                    "another copy of the store, or another cluster, is the repository's writer, and may still be running. This backup begins by itself once that writer has been silent for %s seconds"
                            .formatted(SILENCE_MILLIS / 1_000));
        }
    }

    public Predecessor(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns whether a claim would have displaced another writer. */
    public boolean isWatching() {
        return number >= 0;
    }

    /** Notes that another process has locked the repository's directory. */
    public void noteLock() {
        wasRunning = true;
    }

    /**
     * Notes a failure of the storage. It may have silenced the writer, which gets time to retry.
     */
    public void noteFailure() {
        dueMillis = Math.max(dueMillis, scheduler.millis() + LATE_MILLIS);
    }

    /**
     * Checks that the writer of the head that a repository has just read may be displaced.
     *
     * @param watcher the watcher's relation to that writer's backups, or null if there are none
     * @throws Waiting if the writer may be alive
     * @throws IllegalArgumentException if the watcher is a mere copy
     */
    void check(Repository repository, @Nullable Ownership watcher) throws IOException {
        Head head = repository.head();
        HeadChain chain = repository.catalog().chain();
        boolean isRemote = !repository.objects().isLocal();
        boolean isHeld = isRemote && !head.isReleased();
        long now = scheduler.millis();
        if (number < 0) {
            firstMillis = now;
            dueMillis =
                    Math.max(dueMillis, now + SILENCE_MILLIS - (isHeld ? chain.ageMillis() : 0));
        } else if (chain.number() != number) {
            dueMillis = now + SILENCE_MILLIS;
            hasCommitted = true;
        }
        number = chain.number();
        wasRunning |=
                isHeld || hasCommitted || (watcher != null && watcher.wasOutlived(SILENCE_MILLIS));
        long overlapMillis = (isHeld ? now : dueMillis - SILENCE_MILLIS) - firstMillis;
        if (hasCommitted
                && (watcher == null || !watcher.hasAllWrites() || overlapMillis > SILENCE_MILLIS)) {
            throw Ownership.inUse(repository.objects().storage().location());
        }
        if (wasRunning && isRemote) {
            checkRoom(chain);
        }
        hasPassed = !wasRunning || now >= dueMillis;
        if (!hasPassed) {
            throw new Waiting();
        }
    }

    /** After a failed claim, counts the writer's silence only while it has room for a heartbeat. */
    private void checkRoom(HeadChain chain) throws IOException {
        if (hasPassed) {
            hasPassed = false;
            mayBeFull = true;
            noteFailure();
        }
        try {
            if (mayBeFull) {
                chain.probe();
            }
        } catch (IOException e) {
            noteFailure();
            throw e;
        }
    }
}
