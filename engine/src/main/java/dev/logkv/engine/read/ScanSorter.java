package dev.logkv.engine.read;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.entry.CatalogLayout;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.Signal;
import dev.logkv.engine.task.Task;

/**
 * The background task that sorts the memtables' new entries in the buckets that have been scanned,
 * so that a scan after a burst of writes has few left to sort. Thread-safe.
 */
public final class ScanSorter implements Task {

    /** Smaller batches would copy most of a memtable's tree more often. */
    static final int UNSORTED_MAX = 1 << 14;

    /** Buckets whose ids differ by a multiple of this count as one. Ids are never reused. */
    private static final int SLOTS = 1 << 10;

    private final ReadState state;
    private final Signal signal;

    /** Races only delay a sort. */
    private final boolean[] scanned = new boolean[SLOTS];

    private volatile boolean isAnyScanned;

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
        // Every store scans its catalog.
        if (!scanned[bucket & (SLOTS - 1)] && bucket != CatalogLayout.CATALOG_ID) {
            scanned[bucket & (SLOTS - 1)] = true;
            isAnyScanned = true;
            afterWrites();
        }
    }

    /** Wakes this task if it may have work. */
    public void afterWrites() {
        if (isAnyScanned) {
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
                        bucket -> scanned[bucket & (SLOTS - 1)],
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
