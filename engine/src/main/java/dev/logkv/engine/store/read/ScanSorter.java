package dev.logkv.engine.store.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Task;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The background task that sorts the memtables' new entries in the buckets that are being scanned,
 * so that the next scan has few left to sort. It stops sorting a bucket soon after the bucket's
 * last scan, because only scans use the sorted order; a flush does not. Thread-safe.
 */
public final class ScanSorter implements Task {

    /**
     * The number of unsorted entries in a bucket above which this task sorts them. Each sort copies
     * most of the bucket's tree, so smaller batches would cost more.
     */
    static final int UNSORTED_MAX = 1 << 14;

    /**
     * The amount by which each scan prolongs the background sorting of its bucket, measured in
     * writes to the store.
     */
    static final int CREDIT_PER_SCAN = 1 << 15;

    /**
     * The maximum duration of background sorting after a bucket's last scan, measured in writes to
     * the store.
     */
    static final int CREDIT_MAX = 1 << 19;

    /**
     * The length of {@link #sortsUntil}. Bucket ids are never reused and so grow without bound;
     * buckets whose ids are equal modulo this length share a slot.
     */
    private static final int SLOTS = 1 << 8;

    private final ReadState state;
    private final Signal signal;

    /**
     * For each bucket, the sequence number at which background sorting stops. Not synchronized,
     * because a race only delays a sort.
     */
    private final long[] sortsUntil = new long[SLOTS];

    /** The highest sequence number in {@link #sortsUntil}. */
    private final AtomicLong lastUntil = new AtomicLong();

    /**
     * Creates the task.
     *
     * @param signal wakes this task
     */
    public ScanSorter(ReadState state, Signal signal) {
        this.state = state;
        this.signal = signal;
    }

    /**
     * Starts or extends the background sorting of a bucket. A scan calls this before it sorts, so
     * that the task can share the work of even the first scan.
     */
    void beforeScan(int bucket) {
        long visible = state.visibleSequence();
        long known = sortsUntil[bucket & (SLOTS - 1)];
        long until = Math.max(known, visible) + CREDIT_PER_SCAN;
        // Ignore the catalog, which every store scans. Also skip the update once the credit is at
        // its maximum, so that concurrent scans write no shared memory.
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

    /**
     * Sorts one bucket of one memtable. Starts with the oldest memtable, because a concurrent scan
     * starts with the newest.
     */
    @Override
    public long run() {
        try (Pin pin = state.pin()) {
            View view = pin.view();
            long visible = state.visibleSequence();
            for (int i = view.memtables.length - 1; i >= 0; i--) {
                if (view.memtables[i].sortAhead(
                        bucket -> visible < sortsUntil[bucket & (SLOTS - 1)],
                        UNSORTED_MAX,
                        visible,
                        view.verifier(i))) {
                    return 0;
                }
            }
        } catch (LogKVException.Corruption | IndexOutOfBoundsException | InternalError ignored) {
            // Discard the failure. A scan or the flush will read the same data, and report it.
            var _ = MappedReads.takeFault();
        }
        return Scheduler.UNTIL_WOKEN;
    }
}
