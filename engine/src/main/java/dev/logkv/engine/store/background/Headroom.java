package dev.logkv.engine.store.background;

import dev.logkv.LogKV;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.write.Throttle;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Computes {@link LogKV#headroomBytes}, the disk space that writers may still use, and wakes the
 * compaction task if it is low.
 *
 * <p>Normally, a write that is refused for lack of space triggers a flush or a compaction. A caller
 * that checks the headroom first withholds such writes, so the query itself must be the trigger.
 * The size of the withheld write is unknown, so the effort depends on the headroom: the less is
 * left, the less garbage the store tolerates, and the more writers are throttled while it is
 * reclaimed.
 */
public final class Headroom {

    /** While compactions run, writers are throttled below this many segments of headroom. */
    private static final int THROTTLED_SEGMENTS = 16;

    private final DiskBudget budget;
    private final ReadState state;
    private final LongSupplier preparedBytes;
    private final Scheduler scheduler;
    private final Signal compaction;

    /** Whether a query found the headroom low, and it has not recovered since. */
    private volatile boolean isWatched;

    /** When a query last woke the compaction task. */
    private volatile long requestMillis;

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
            if (!isWatched || now - requestMillis >= CompactionContext.SPACE_RETRY_MILLIS) {
                requestMillis = now;
                isWatched = true;
                compaction.send();
            }
        }
        return Math.max(0, balance);
    }

    /** Returns the headroom, but at least 1, if a query has found it low; otherwise 0. */
    long lowBytes() throws IOException {
        if (!isWatched) {
            return 0;
        }
        long balance = balance();
        if (!isLow(balance)) {
            isWatched = false;
            return 0;
        }
        return Math.max(1, balance);
    }

    /**
     * Returns how strongly to throttle writers while compactions run, from 0 to {@link
     * Throttle#DEBT_MAX}. Without throttling, a fast writer would use up the headroom before its
     * garbage is reclaimed.
     */
    double debt() throws IOException {
        if (!isWatched) {
            return 0;
        }
        double left = (double) balance() / (THROTTLED_SEGMENTS * budget.longestSegmentBytes());
        return Throttle.DEBT_MAX * Math.clamp(1 - left, 0, 1);
    }

    /** Returns the headroom, or a negative number if the reserved space is partly used. */
    private long balance() throws IOException {
        Segment active = state.view().segments()[0];
        return budget.balance(active.capacity() - active.usedBytes() + preparedBytes.getAsLong());
    }

    /**
     * Returns whether the headroom is low enough to reclaim space: less than both the largest batch
     * and the store's size. A large write needs twice its size, for the log and for the flush. If
     * the store is smaller than its headroom, even reclaiming all of it would not make room for a
     * write that exceeds the headroom.
     */
    private boolean isLow(long balance) {
        return balance < LogKV.BATCH_BYTES_MAX && balance < budget.storeBytes();
    }
}
