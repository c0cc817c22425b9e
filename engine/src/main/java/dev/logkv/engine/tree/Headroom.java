package dev.logkv.engine.tree;

import dev.logkv.LogKV;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Answers {@link LogKV#headroomBytes}, and requests reclamation on behalf of its caller.
 *
 * <p>A caller that checks the headroom withholds the writes that do not fit, so no refused writer
 * ever triggers a flush or a compaction. The query therefore takes that writer's place. The size of
 * the withheld write is unknown, so the effort depends on the headroom: the less is left, the more
 * often the memtable is flushed, and the less a compaction needs to reclaim.
 */
public final class Headroom {

    /**
     * The interval between flushes when no headroom is left. It grows by as much for each segment
     * of headroom, because every flush costs a new segment.
     */
    private static final long FLUSH_MILLIS = 250;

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
    }

    /** Returns the headroom in bytes, and requests reclamation if it is low. Thread-safe. */
    public long query() throws IOException {
        long balance = balance();
        if (isLow(balance)) {
            long now = scheduler.millis();
            long segments = Math.max(0, balance) / budget.longestSegmentBytes();
            if (!isWatched || now - requestMillis >= FLUSH_MILLIS * (1 + segments)) {
                requestMillis = now;
                requestedSegment = active().header().number();
                isWatched = true;
                compaction.send();
            }
        }
        return Math.max(0, balance);
    }

    /**
     * Returns how many bytes a compaction must reclaim to be worthwhile: enough to cover a deficit,
     * or to double the headroom. Returns 0 if no reclamation is requested.
     */
    long wantedBytes() throws IOException {
        if (!isWatched) {
            return 0;
        }
        long balance = balance();
        isWatched = isLow(balance);
        return isWatched ? Math.max(1, Math.abs(balance)) : 0;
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

    private Segment active() {
        return state.view().segments()[0];
    }
}
