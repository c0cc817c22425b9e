package dev.logkv.engine.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.entry.CatalogLayout;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The background task that sorts the memtables' new entries in the buckets that are being scanned,
 * so that the next scan has few left to sort. It stops for a bucket when the scans have stopped,
 * because a flush does not use that order. Thread-safe.
 */
public final class ScanSorter implements Task {

    /** Smaller batches would copy most of a memtable's tree more often. */
    static final int UNSORTED_MAX = 1 << 14;

    /** Each scan has its bucket sorted ahead during this many more of the store's operations. */
    static final int CREDIT_PER_SCAN = 1 << 15;

    /** The most operations that are sorted ahead after the last scan. */
    static final int CREDIT_MAX = 1 << 19;

    /** Buckets whose ids differ by a multiple of this count as one. Ids are never reused. */
    private static final int SLOTS = 1 << 8;

    private final ReadState state;
    private final Signal signal;

    /** The sequence number up to which each bucket is sorted ahead. Races only delay a sort. */
    private final long[] sortsUntil = new long[SLOTS];

    /** The highest of those numbers. */
    private final AtomicLong lastUntil = new AtomicLong();

    /** Whether a scan has verified its reads, and so relies on an order of verified keys. */
    private volatile boolean verifies;

    /**
     * @param signal wakes this task
     */
    public ScanSorter(ReadState state, Signal signal) {
        this.state = state;
        this.signal = signal;
    }

    /** Notes a scan before it sorts, so that this task helps with the first one. */
    void beforeScan(int bucket, boolean isVerifying) {
        if (isVerifying && !verifies) {
            verifies = true;
        }
        long visible = state.visibleSequence();
        long known = sortsUntil[bucket & (SLOTS - 1)];
        long until = Math.max(known, visible) + CREDIT_PER_SCAN;
        // Every store scans its catalog. At the maximum, concurrent scans write no shared memory.
        if (until <= visible + CREDIT_MAX && bucket != CatalogLayout.CATALOG_ID) {
            sortsUntil[bucket & (SLOTS - 1)] = until;
            lastUntil.set(Math.max(until, lastUntil.get()));
            if (known <= visible) {
                signal.send();
            }
        }
    }

    /** Wakes this task if it may have work. */
    public void afterWrites() {
        if (state.visibleSequence() < lastUntil.get()) {
            signal.send();
        }
    }

    /** {@inheritDoc} It starts with the oldest memtable, because a scan starts with the newest. */
    @Override
    public long run() {
        View view = state.pin();
        try {
            long visible = state.visibleSequence();
            for (int i = view.memtables.length - 1; i >= 0; i--) {
                if (view.memtables[i].sortAhead(
                        bucket -> visible < sortsUntil[bucket & (SLOTS - 1)],
                        UNSORTED_MAX,
                        visible,
                        view.verifier(i, verifies))) {
                    return 0;
                }
            }
        } catch (LogKVException.Corruption | IndexOutOfBoundsException | InternalError ignored) {
            var unused = MappedReads.takeFault(); // a scan or the flush reports it
        } finally {
            state.unpin(view);
        }
        return Scheduler.UNTIL_WOKEN;
    }
}
