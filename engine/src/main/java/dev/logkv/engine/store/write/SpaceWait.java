package dev.logkv.engine.store.write;

import dev.logkv.Event;
import dev.logkv.Latencies.Cause;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Stall;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stalls writers on a full disk while flushes and compactions may still reclaim space. A write is
 * rejected when nothing more can be reclaimed or the timeout expires. Writers wait without holding
 * a lock. Thread-safe.
 */
public final class SpaceWait {

    /**
     * The disk space that a rejected writer found and needed.
     *
     * @param freeBytes the free space on the disk
     * @param neededBytes the free space that the write requires
     */
    record Shortage(long freeBytes, long neededBytes) {}

    /** How long a rejected writer waits before it retries, if {@link #wantedBytes} is already 0. */
    private static final long AGAIN_MILLIS = 5;

    /**
     * How long after a rejection {@link #wantedBytes} still reports the shortage if no writer is
     * waiting. Shortages expire because smaller writes may succeed without more space.
     */
    private static final long SHORTAGE_MILLIS = 10_000;

    private final Scheduler scheduler;
    private final Events events;
    private final Measures measures;
    private final Signal compaction;
    private final Duration timeout;

    // Guarded by this.
    private @Nullable Shortage shortage;
    private long refusals;
    private long refusedMillis;

    /** How many times space has been reclaimed. */
    private long freed;

    /** The value of {@link #freed} at the last rejection. */
    private long freedBefore;

    private @Nullable CompletableFuture<Boolean> waiting;
    private boolean told;
    private boolean hasEnded;

    /**
     * Creates the instance for one store.
     *
     * @param compaction wakes the compaction task to reclaim space
     * @param timeout the longest wait of one write
     */
    public SpaceWait(
            Scheduler scheduler,
            Events events,
            Measures measures,
            Signal compaction,
            Duration timeout) {
        this.scheduler = scheduler;
        this.events = events;
        this.measures = measures;
        this.compaction = compaction;
        this.timeout = timeout;
    }

    /** Records the shortage of a writer that is about to {@linkplain #await wait}. */
    synchronized void refused(Shortage shortage) {
        this.shortage = shortage;
        this.freedBefore = freed;
        this.refusedMillis = scheduler.millis();
        refusals++;
    }

    /** Returns how many shortages have been recorded. */
    public synchronized long refusals() {
        return refusals;
    }

    /** Clears the shortage, because a writer has found enough space. */
    synchronized void served() {
        shortage = null;
        told = false;
    }

    /**
     * Returns how many more bytes of free space the last rejected writer needs. Returns 0 if there
     * is no shortage, or if no writer waits and the rejection is older than {@link
     * #SHORTAGE_MILLIS}.
     */
    public synchronized long wantedBytes() {
        boolean isAbandoned =
                waiting == null && scheduler.millis() - refusedMillis > SHORTAGE_MILLIS;
        return shortage == null || isAbandoned
                ? 0
                : Math.max(0, shortage.neededBytes() - shortage.freeBytes());
    }

    /**
     * Retries a rejected write whenever space is reclaimed, until it succeeds, nothing more can be
     * reclaimed or the timeout expires. The caller holds no lock.
     *
     * <p>Only rejections by the store's own space check are retried. If the file system rejects a
     * write although it reports free space, as btrfs may, the store cannot tell how much space to
     * reclaim.
     *
     * @return the result of the write
     * @throws LogKVException.OutOfSpace the last rejection
     */
    long retry(LogKVException.OutOfSpace refusal, LongSupplier write) {
        long deadline = scheduler.millis() + timeout.toMillis();
        LogKVException.OutOfSpace last = refusal;
        try (Stall ignored = measures.stall(Cause.SPACE)) {
            while (last.getCause() == null && await(deadline - scheduler.millis())) {
                try {
                    return write.getAsLong();
                } catch (LogKVException.OutOfSpace e) {
                    last = e;
                }
            }
        }
        synchronized (this) {
            if (!hasEnded) {
                measures.writeRefused();
                throw last;
            }
        }
        return write.getAsLong(); // throws the reason why the store no longer accepts writes
    }

    /**
     * Waits until some space is reclaimed.
     *
     * @return true to retry the write; false if nothing more can be reclaimed or the wait timed out
     */
    boolean await(long millisMax) {
        CompletableFuture<Boolean> wait;
        synchronized (this) {
            if (hasEnded || millisMax <= 0) {
                return false;
            }
            if (shortage == null || freed > freedBefore) {
                return true;
            }
            if (waiting == null) {
                waiting = new CompletableFuture<>();
            }
            wait = waiting;
        }
        compaction.send();
        // If files were deleted elsewhere and enough space is free by now, retry shortly.
        if (wantedBytes() == 0) {
            return !scheduler.await(wait, AGAIN_MILLIS) || wait.join();
        }
        return scheduler.await(wait, millisMax) && wait.join();
    }

    /** Reports that space was reclaimed, so that the waiting writers retry. */
    public void freed() {
        synchronized (this) {
            freed++;
        }
        release(true);
    }

    /** Rejects the waiting writers, because no space can be reclaimed at present. */
    public void exhausted() {
        Shortage untold;
        synchronized (this) {
            untold = told ? null : shortage;
            told = shortage != null;
        }
        if (untold != null) {
            events.fire(new Event.SpaceLow(untold.freeBytes(), untold.neededBytes()));
        }
        release(false);
    }

    /** Rejects the waiting writers and all later ones, because space will never be reclaimed. */
    public void end() {
        synchronized (this) {
            hasEnded = true;
        }
        release(false);
    }

    private void release(boolean isFreed) {
        CompletableFuture<Boolean> released;
        synchronized (this) {
            released = waiting;
            waiting = null;
        }
        if (released != null) {
            released.complete(isFreed);
        }
    }
}
