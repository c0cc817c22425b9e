package dev.logkv.engine.tree;

import dev.logkv.LogKV;
import dev.logkv.engine.compaction.Plan;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.version.Version;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Answers {@link LogKV#headroomBytes}, and requests reclamation on behalf of its caller.
 *
 * <p>A caller that checks the headroom withholds the writes that do not fit, so no refused writer
 * ever triggers a flush or a compaction. The query therefore takes that writer's place. The size of
 * the withheld write is unknown, so the effort depends on the headroom: the less is left, the more
 * often the memtable is flushed, the less a compaction needs to reclaim, and the more writers are
 * throttled meanwhile.
 */
public final class Headroom {

    /**
     * The interval between flushes when no headroom is left. It grows by as much for each segment
     * of headroom, because every flush costs a new segment.
     */
    private static final long FLUSH_MILLIS = 250;

    /**
     * Limits compactions that may reclaim nothing, because the estimate of garbage misses a deleted
     * value that is much larger than the average. With one segment of headroom, they rewrite tables
     * at about this average rate, and with more at a proportionally lower one.
     */
    private static final long SPECULATIVE_BYTES_PER_MILLI = 16 << 10;

    /** While compactions run, writers are throttled below this many segments of headroom. */
    private static final int THROTTLED_SEGMENTS = 16;

    /** The debt when no headroom is left. It limits a writer to about 7 MiB/s. */
    private static final double DEBT_MAX = 1.5;

    private final DiskBudget budget;
    private final ReadState state;
    private final LongSupplier preparedBytes;
    private final Scheduler scheduler;
    private final Signal compaction;

    /** Whether a query found the headroom low, and it has not recovered since. */
    private volatile boolean isWatched;

    /** When a query last requested a flush. */
    private volatile long requestMillis;

    /** The number of the newest segment that a query wants flushed, or -1. */
    private volatile long requestedSegment = -1;

    /** When the bottom level was last written. Confined to the compaction task. */
    private long bottomMillis;

    /**
     * @param preparedBytes returns the size of the files that are ready to become log segments
     * @param compaction wakes the compaction task
     */
    public Headroom(
            DiskBudget budget,
            ReadState state,
            LongSupplier preparedBytes,
            Scheduler scheduler,
            Signal compaction) {
        this.budget = budget;
        this.state = state;
        this.preparedBytes = preparedBytes;
        this.scheduler = scheduler;
        this.compaction = compaction;
        this.bottomMillis = scheduler.millis();
    }

    /** Returns the headroom in bytes, and requests reclamation if it is low. Thread-safe. */
    public long query() throws IOException {
        long balance = balance();
        if (isLow(balance)) {
            long now = scheduler.millis();
            if (!isWatched || now - requestMillis >= FLUSH_MILLIS * (1 + segments(balance))) {
                requestMillis = now;
                requestedSegment = active().header().number();
                isWatched = true;
                compaction.send();
            }
        }
        return Math.max(0, balance);
    }

    /**
     * Returns how many bytes a compaction must reclaim to be worthwhile: enough to double the
     * headroom, or any amount if a speculative compaction is due. Returns 0 if no reclamation is
     * requested.
     */
    long wantedBytes() throws IOException {
        if (!isWatched) {
            return 0;
        }
        long balance = balance();
        if (!isLow(balance)) {
            isWatched = false;
            return 0;
        }
        long pause = budget.tableBytes() / SPECULATIVE_BYTES_PER_MILLI * segments(balance);
        return scheduler.millis() - bottomMillis >= pause ? 1 : balance;
    }

    /**
     * Returns the throttle's debt while compactions run. Without it, a fast writer would use up the
     * headroom before they reclaim its garbage.
     */
    double debt() throws IOException {
        if (!isWatched) {
            return 0;
        }
        double left = (double) balance() / (THROTTLED_SEGMENTS * budget.longestSegmentBytes());
        return DEBT_MAX * Math.clamp(1 - left, 0, 1);
    }

    /** Notes that a compaction step has been executed. */
    void executed(Plan plan) {
        if (plan instanceof Plan.Rewrite
                || (plan instanceof Plan.Merge merge && merge.target().level() == Version.BOTTOM)) {
            bottomMillis = scheduler.millis();
        }
    }

    /** Returns whether the active segment should be flushed, so that its deletions take effect. */
    boolean wantsFlush() {
        return isWatched && active().header().number() == requestedSegment;
    }

    /** Returns the headroom, or a negative number if the reserved space is partly used. */
    private long balance() throws IOException {
        Segment active = active();
        return budget.balance(active.capacity() - active.usedBytes() + preparedBytes.getAsLong());
    }

    /**
     * Returns whether reclamation could make room for a write that does not fit now. A large write
     * needs twice its size, for the log and for the flush, which a store that is smaller than its
     * headroom cannot gain.
     */
    private boolean isLow(long balance) {
        return balance < LogKV.BATCH_BYTES_MAX && balance < budget.storeBytes();
    }

    /** Returns the headroom in whole segments. */
    private long segments(long balance) throws IOException {
        return Math.max(0, balance) / budget.longestSegmentBytes();
    }

    private Segment active() {
        return state.view().segments()[0];
    }
}
