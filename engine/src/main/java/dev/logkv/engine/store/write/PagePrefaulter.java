package dev.logkv.engine.store.write;

import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.Segment;

/**
 * Prefaults log pages in the background, ahead of a buffered writer. The first write to a mapped
 * page blocks while the kernel reads a recycled file's old contents, or writes them back, which can
 * take 100 ms on a busy disk. This class takes that wait off the write path.
 *
 * <p>A prefaulted page may be written to disk twice. So pages are prefaulted only for buffered
 * writers that are not slow, and only as far as they will reach soon. Not thread-safe.
 *
 * <p>Pages are zeroed by a system call, because a page fault in the mapping would stall garbage
 * collection. An atomic OR of zero would need no {@link PrefaultGuard}, but on an unwritable page
 * it crashes the JVM until it is compiled. Other programs can evict prefaulted pages.
 */
public final class PagePrefaulter {

    /** The number of log bytes written between two calls of {@link #run}. */
    static final long STEP_BYTES = 1 << 20;

    /** The minimum distance to prefault ahead of the writer: enough to last until the next run. */
    private static final long AHEAD_BYTES_MIN = 2 * STEP_BYTES;

    /** Pages are prefaulted as far as the writer will get in this time at its current rate. */
    private static final long AHEAD_MILLIS = 150;

    /** The minimum write rate for prefaulting. Below it, the gain is not worth the extra writes. */
    private static final long BYTES_PER_MILLI_MIN = 256;

    private final Log log;
    private final SegmentSupply supply;
    private final Scheduler scheduler;

    /** The log's end position at the last run. */
    private long position;

    /** The time of the last run. */
    private long millis;

    /** The log's durable position when an fsync last restarted the prefaulting. */
    private long durable;

    private boolean isStarted;
    private long segment;

    /**
     * The offset up to which the active segment is prefaulted. For a fast writer, it is reset after
     * each fsync.
     */
    private long done;

    /** The offset up to which the next, still blank segment is prefaulted. */
    private long doneNext;

    public PagePrefaulter(Log log, SegmentSupply supply, Scheduler scheduler) {
        this.log = log;
        this.supply = supply;
        this.scheduler = scheduler;
        this.position = endOf(log.active());
        this.millis = scheduler.millis();
    }

    private static long endOf(Segment active) {
        return active.header().basePosition() + active.usedBytes();
    }

    /** Measures the write rate and prefaults the pages that the writer will reach soon. */
    public void run() {
        if (!isStarted) {
            // Skip the first run: it is triggered by opening the store, and not by a writer.
            isStarted = true;
            return;
        }
        Segment active = log.active();
        long end = endOf(active);
        long now = scheduler.millis();
        boolean isSlow = end - position < BYTES_PER_MILLI_MIN * (now - millis);
        long ahead = bytesAhead(end - position, now - millis);
        position = end;
        millis = now;
        if (segment != active.header().number()) {
            segment = active.header().number();
            done = doneNext;
            doneNext = 0;
        }
        // An fsync write-protects the prefaulted pages, so prefault them again, but only for a fast
        // writer. A slow writer would not reach the pages before the next fsync, so they would be
        // zeroed and written to disk several times.
        if (durable != log.durablePosition() && ahead > AHEAD_BYTES_MIN) {
            durable = log.durablePosition();
            done = 0;
            doneNext = 0;
        }
        if (!isSlow) {
            touch(active, end - active.header().basePosition(), ahead);
        }
    }

    private void touch(Segment active, long used, long ahead) {
        long to = used + ahead;
        if (to > done) {
            done = active.touch(Math.max(done, used), to);
        }
        long toNext = to - active.capacity();
        BlankSegment next = toNext > doneNext ? supply.next() : null;
        if (next != null) {
            doneNext = next.touch(doneNext, toNext);
        }
    }

    /** Returns how many bytes to prefault, given the bytes written in an interval. */
    static long bytesAhead(long written, long millis) {
        long rate = written / Math.max(1, millis);
        return Math.max(AHEAD_BYTES_MIN, rate * AHEAD_MILLIS);
    }
}
