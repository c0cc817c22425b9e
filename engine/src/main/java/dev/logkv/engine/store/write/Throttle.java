package dev.logkv.engine.store.write;

import dev.logkv.Latencies.Cause;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Stall;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.View;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Write throttling and write stalls. Slows writers when flushes, compactions or the preparation of
 * the next segment fall behind, and stalls them at the memory limit. Thread-safe.
 *
 * <p>After every {@value #PACE_BYTES} bytes of log, the current writer pauses before its write
 * returns, with no lock held. For flushes and compactions, the pause is proportional to the square
 * of the largest of three <i>debts</i>. A debt is a ratio that is 0 while background work keeps up,
 * and grows with its backlog: of unflushed memtables, of sorted runs, or of unreclaimed disk space.
 * A small debt thus costs little, and the write and compaction rates converge. If small debts
 * caused longer pauses, writers would oscillate between fast and slow, and leave the processors
 * idle in the slow phases.
 *
 * <p>Writers stall when another memtable would not fit the memory budget, until one is flushed.
 * They also stall briefly while a bulk load is installed.
 *
 * <p>A writer that {@linkplain dev.logkv.engine.serving.ServingBatch#deferThrottling defers
 * throttling} is told the {@linkplain #delayMillis delay} instead, and waits elsewhere.
 *
 * <p>Unflushed segments count once they exceed four times the largest segment, because recovery
 * must replay them, and their files cannot be recycled yet. A threshold of two saves a little space
 * under sustained overwrites, but slows a random fill much more.
 */
public final class Throttle {

    /** Log bytes written between pauses. Small, so that each pause is short. */
    static final long PACE_BYTES = 64 << 10;

    /** The pause at a debt of 1, which limits a single writer to about 16 MiB/s. */
    private static final long PAUSE_NANOS = 4_000_000;

    /**
     * The pause at a {@linkplain SegmentSupply#lag lag} of 1. A lag of 1/200 gives 1 ms, or about
     * 64 MiB/s.
     */
    private static final long LAG_NANOS = 200_000_000;

    /**
     * The debt at which pauses stop growing. The cap keeps a write under 20 ms, including wake-up
     * latency. Only space debt with large writes, and run debt with small segments, pause longer.
     */
    public static final double DEBT_MAX = Math.sqrt(2);

    /**
     * Each segment adds a sorted run. The pauses for too many runs therefore grow beyond {@link
     * #DEBT_MAX} until a segment takes this long to fill, which affects only small segments.
     */
    private static final long RUN_NANOS_MAX = 1_000_000_000;

    /**
     * The pause for space debt grows with the size of a write, up to this size. Large batches would
     * otherwise fill the disk almost unthrottled.
     */
    private static final long CHARGED_BYTES_MAX = 1 << 20;

    /** Memtables cause no debt up to 1/4 of the memory budget, and a debt of 1 at half of it. */
    private static final int MEMORY_FREE_PART = 4;

    /**
     * The number of full-size sealed segments that cause no debt. Twice as many cause a debt of 1.
     * Sealed segments count because recovery must replay them and their files cannot be recycled.
     */
    private static final int SEALED_FREE = 4;

    /** How often a writer that defers throttling asks whether a stall has ended. */
    private static final long POLL_MILLIS = 1;

    private final Scheduler scheduler;
    private final ReadState state;
    private final long memoryBudget;
    private final MemoryAllocator memory;
    private final Duration stallTimeout;
    private final ToDoubleFunction<View> runDebt;
    private final Measures measures;
    private final Signal flush;

    /** The view that the last {@link #update} used, or null if the update has failed. */
    private volatile @Nullable View updatedFor;

    /** Whether stalls are permanently disabled. Guarded by this. */
    private boolean ended;

    /** The number of unmatched {@link #beginLoadStall} calls. Guarded by this. */
    private int loadStalls;

    private volatile double debt;
    private volatile double spaceDebt;

    /** The pause for the run debt alone. */
    private volatile long runPauseNanos;

    /** Completes when the stall ends; null if there is none. */
    private volatile @Nullable CompletableFuture<@Nullable Void> stopped;

    /** The last stall that was reported to a writer that defers throttling. Guarded by this. */
    private @Nullable CompletableFuture<@Nullable Void> withheld;

    /** When the stall in {@link #withheld} was first reported. Guarded by this. */
    private long withheldMillis;

    /**
     * Deferred pause time below one millisecond, carried over to the next pause. Guarded by this.
     */
    private long deferredNanos;

    /** When the deferred pauses end, on the scheduler's clock. */
    private volatile long resumeMillis = Long.MIN_VALUE;

    private final AtomicLong pausedNanos = new AtomicLong();

    /** The bytes that had been appended to the log at the last {@link #pace}. */
    private final AtomicLong pacedBytes = new AtomicLong();

    /**
     * Creates the throttle of one store.
     *
     * @param memoryBudget this store's own budget, in bytes
     * @param memory reports the debt of a budget that several stores share
     * @param stallTimeout the longest that a write may stall
     * @param runDebt computes the debt for the sorted runs of a view
     * @param flush the task that a stall waits for
     */
    public Throttle(
            Scheduler scheduler,
            ReadState state,
            long memoryBudget,
            MemoryAllocator memory,
            Duration stallTimeout,
            ToDoubleFunction<View> runDebt,
            Measures measures,
            Signal flush) {
        this.scheduler = scheduler;
        this.state = state;
        this.memoryBudget = memoryBudget;
        this.memory = memory;
        this.stallTimeout = stallTimeout;
        this.runDebt = runDebt;
        this.measures = measures;
        this.flush = flush;
    }

    /**
     * Recomputes the debt from the current view, and starts or ends a stall. Call it after each
     * view change.
     */
    public void update() {
        CompletableFuture<@Nullable Void> released = null;
        synchronized (this) {
            View view = state.view();
            updatedFor = null;
            double ofRuns = runDebt.applyAsDouble(view);
            debt = Math.max(flushDebt(view), ofRuns);
            runPauseNanos = runPauseNanos(ofRuns, longestSegment(view));
            if ((isFull(view) || loadStalls > 0) && !ended) {
                if (stopped == null) {
                    stopped = new CompletableFuture<>();
                }
            } else {
                released = stopped;
                stopped = null;
            }
            updatedFor = view;
        }
        if (released != null) {
            released.complete(null);
        }
    }

    /** Calls {@link #update} if an error has prevented the update for the current view. */
    public void catchUp() {
        if (updatedFor != state.view()) {
            update();
        }
    }

    /**
     * Sets the space debt, which grows when writers use disk space faster than compactions reclaim
     * it.
     */
    public void setSpaceDebt(double spaceDebt) {
        this.spaceDebt = spaceDebt;
    }

    /**
     * Stalls all writers until {@link #endLoadStall}. A bulk load does this for a few milliseconds.
     */
    public void beginLoadStall() {
        synchronized (this) {
            loadStalls++;
        }
        update();
    }

    public void endLoadStall() {
        synchronized (this) {
            loadStalls--;
            assert loadStalls >= 0 : "a load stall has ended twice";
        }
        update();
    }

    private boolean isFull(View view) {
        return view.hasSealed()
                && (view.memoryBytes() > memoryBudget / 4 * 3 || memory.debt() >= 2);
    }

    private double flushDebt(View view) {
        double free = (double) memoryBudget / MEMORY_FREE_PART;
        double ofMemory = (view.memoryBytes() - free) / free;
        double ofLog =
                ((double) view.sealedBytes() / longestSegment(view) - SEALED_FREE) / SEALED_FREE;
        return view.hasSealed() ? Math.max(memory.debt(), Math.max(ofMemory, ofLog)) : 0;
    }

    private static long longestSegment(View view) {
        long longest = 1;
        for (Segment segment : view.segments()) {
            longest = Math.max(longest, segment.capacity());
        }
        return longest;
    }

    /** Fails the stalled writers and disables stalls, because no more flushes will run. */
    public void end(Throwable reason) {
        synchronized (this) {
            ended = true;
        }
        fail(reason);
    }

    /** Fails the stalled writers, and lifts the stall until the next {@link #update}. */
    public void fail(Throwable reason) {
        CompletableFuture<@Nullable Void> waiting;
        synchronized (this) {
            waiting = stopped;
            stopped = null;
        }
        if (waiting != null) {
            waiting.completeExceptionally(reason);
        }
    }

    /**
     * Returns how long a writer that defers throttling should wait before its next write; see
     * {@link dev.logkv.engine.serving.ServingBucket#writeDelay}.
     */
    public long delayMillis() {
        if (stopped != null) {
            catchUp();
        }
        CompletableFuture<@Nullable Void> wait = stopped;
        if (wait != null) {
            return Math.min(withhold(wait), POLL_MILLIS);
        }
        long now = scheduler.millis();
        return Math.max(resumeMillis, now) - now;
    }

    /**
     * Returns the milliseconds until a stall times out for writers that defer throttling. The first
     * call for a stall starts its timeout and its measurement.
     */
    @SuppressWarnings("ReferenceEquality") // each stall has its own future
    private synchronized long withhold(CompletableFuture<@Nullable Void> wait) {
        if (wait != withheld) {
            withheld = wait;
            withheldMillis = scheduler.millis();
            Stall stall = measures.stall(cause());
            var _ = wait.whenComplete((result, failure) -> stall.close());
        }
        return Math.max(0, stallTimeout.toMillis() - (scheduler.millis() - withheldMillis));
    }

    /** Returns whether writers are stalled. */
    boolean isStopped() {
        return stopped != null;
    }

    /**
     * Waits until the current stall, if any, ends. Call it before a write, with no lock held.
     *
     * @throws LogKVException.Io if the stall timeout expires
     */
    void enter(boolean isDeferred) {
        if (stopped != null) {
            catchUp();
        }
        CompletableFuture<@Nullable Void> wait = stopped;
        if (wait != null) {
            Cause cause = cause();
            long millis = isDeferred ? withhold(wait) : stallTimeout.toMillis();
            try (Stall ignored = isDeferred ? null : measures.stall(cause)) {
                if (!scheduler.await(wait, millis)) {
                    measures.writeRefused();
                    throw tooLong(cause);
                }
                Faults.await(scheduler, wait);
            }
        }
    }

    private synchronized Cause cause() {
        return loadStalls > 0 ? Cause.LOAD : Cause.MEMORY;
    }

    private LogKVException.Io tooLong(Cause cause) {
        LogKVException.Io shortage = flush.shortage();
        if (shortage != null) {
            return shortage;
        }
        if (cause == Cause.LOAD) {
            return new LogKVException.Io(
                    "writes are stalled while a bulk load is installed, which did not finish within "
                            + stallTimeout
                            + "; try again later, or increase stallTimeout",
                    null);
        }
        return new LogKVException.Io(
                String.format(
                        Locale.ROOT,
                        "the memory budget of %,d bytes is used up, and no flush freed memory"
                                + " within %s: the disk is too slow or unresponsive; try again later,"
                                + " or increase memoryBudget or stallTimeout",
                        memoryBudget,
                        stallTimeout),
                null);
    }

    /**
     * Throttles the writer if flushes, compactions or the preparation of the next segment are
     * behind. The longest of these pauses applies. Pausing for the next segment avoids one long
     * stall at the end of the segment. Call it every {@value #PACE_BYTES} bytes, with no lock held.
     *
     * @param lag see {@link SegmentSupply#lag}
     * @param appendedBytes the total bytes appended to the log
     */
    void pace(double lag, long appendedBytes, boolean isDeferred) {
        long bytes =
                Math.min(appendedBytes - pacedBytes.getAndSet(appendedBytes), CHARGED_BYTES_MAX);
        long forSpace = pauseNanos(spaceDebt) * bytes / PACE_BYTES;
        long forDebt = Math.max(Math.max(pauseNanos(debt), runPauseNanos), forSpace);
        long forSegment = Math.min((long) (lag * LAG_NANOS), pauseNanos(DEBT_MAX));
        long nanos = Math.max(forDebt, forSegment);
        if (nanos > 0) {
            Cause cause = forDebt < forSegment ? Cause.SEGMENT : Cause.BACKLOG;
            if (isDeferred) {
                defer(nanos);
                measures.addStall(cause, nanos);
            } else {
                try (Stall ignored = measures.stall(cause)) {
                    scheduler.pause(nanos);
                }
            }
            pausedNanos.addAndGet(nanos);
        }
    }

    static long runPauseNanos(double runDebt, long segmentBytes) {
        return Math.min(
                (long) (runDebt * runDebt * PAUSE_NANOS),
                RUN_NANOS_MAX * PACE_BYTES / Math.max(segmentBytes, PACE_BYTES));
    }

    private static long pauseNanos(double debt) {
        double limited = Math.min(debt, DEBT_MAX);
        return (long) (limited * limited * PAUSE_NANOS);
    }

    private synchronized void defer(long nanos) {
        deferredNanos += nanos;
        long millis = TimeUnit.NANOSECONDS.toMillis(deferredNanos);
        deferredNanos -= TimeUnit.MILLISECONDS.toNanos(millis);
        resumeMillis = Math.max(resumeMillis, scheduler.millis() + millis);
    }

    public double debt() {
        return Math.max(debt, spaceDebt);
    }

    /** Returns the total time that writers have been throttled, in nanoseconds. */
    public long pausedNanos() {
        return pausedNanos.get();
    }
}
