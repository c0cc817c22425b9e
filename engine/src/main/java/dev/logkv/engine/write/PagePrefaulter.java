package dev.logkv.engine.write;

import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.task.Scheduler;

/**
 * Prefaults log pages in the background, ahead of a fast buffered writer. The first write to a
 * mapped page blocks while the kernel has it locked to write back its old contents, which can take
 * 100 ms on a busy disk. This class takes that wait off the write path.
 *
 * <p>A prefaulted page may be written to disk twice. So pages are prefaulted only for buffered
 * writers, and only as far as they will reach soon. Not thread-safe.
 */
public final class PagePrefaulter {

    /** Log bytes written between runs. */
    static final long STEP_BYTES = 1 << 20;

    /** The lowest write rate that is worth prefaulting for, in bytes per millisecond. */
    private static final long RATE_MIN = 20_000;

    /**
     * For this long after a writer was fast, {@link #SLOWED_BYTES} are still prefaulted. A slowdown
     * suggests a busy disk, which is when pages stay locked longest.
     */
    private static final long FAST_MILLIS = 10_000;

    private static final long SLOWED_BYTES = 2 << 20;

    /** The prefault distance, as the time that the writer needs to cover it. */
    private static final long AHEAD_MILLIS = 150;

    private final Log log;
    private final SegmentSupply supply;
    private final Scheduler scheduler;

    /** The end of the log at the last run, and the time of that run. */
    private long position;

    private long millis;

    /** When the writer was last fast. */
    private long fastMillis;

    /** The log's durable position at the last run. */
    private long durable;

    private long segment;

    /** The offset up to which that segment is prefaulted. An fsync resets it. */
    private long done;

    /** The same offset for the next segment. */
    private long doneNext;

    public PagePrefaulter(Log log, SegmentSupply supply, Scheduler scheduler) {
        this.log = log;
        this.supply = supply;
        this.scheduler = scheduler;
        this.position = endOf(log.active());
        this.millis = scheduler.millis();
        this.fastMillis = millis - FAST_MILLIS;
    }

    private static long endOf(Segment active) {
        return active.header().basePosition() + active.usedBytes();
    }

    /** Measures the write rate and prefaults the pages that the writer will reach soon. */
    public void run() {
        Segment active = log.active();
        long end = endOf(active);
        long now = scheduler.millis();
        long ahead = bytesAhead(end - position, now - millis);
        position = end;
        millis = now;
        if (ahead > 0) {
            fastMillis = now;
        } else if (now - fastMillis < FAST_MILLIS) {
            ahead = SLOWED_BYTES;
        }
        if (segment != active.header().number()) {
            segment = active.header().number();
            done = doneNext;
            doneNext = 0;
        }
        if (durable != log.durablePosition()) {
            durable = log.durablePosition();
            done = 0;
            doneNext = 0;
        }
        if (ahead > 0) {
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
        return rate < RATE_MIN ? 0 : rate * AHEAD_MILLIS;
    }
}
