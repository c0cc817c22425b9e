package dev.logkv.engine.write;

import dev.logkv.engine.log.BlankSegment;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.task.Scheduler;

/**
 * Has the pages of the log ready before a fast writer stores to them. The first store to a page
 * waits as long as the system has it locked, to write back what was there before: up to a tenth of
 * a second where the device is busy. Here somebody waits who has the time.
 *
 * <p>The system may write such a page twice. So this is done for buffered writers only, and only as
 * far ahead as they come soon.
 */
public final class PagePrefaulter {

    /** So often a writer has this run, in bytes. */
    static final long STEP_BYTES = 1 << 20;

    /** Whoever writes less is not worth it, in bytes a millisecond. */
    private static final long RATE_MIN = 20_000;

    /**
     * So long a writer who was fast has at least {@link #SLOWED_BYTES} ready. Where he is slowed,
     * the device is busy, and pages are locked for longest.
     */
    private static final long FAST_MILLIS = 10_000;

    private static final long SLOWED_BYTES = 2 << 20;

    /** How far ahead the pages are ready, as the time until the writer comes. */
    private static final long AHEAD_MILLIS = 150;

    private final Log log;
    private final SegmentSupply supply;
    private final Scheduler scheduler;

    /** Where the log ended in the last run, and when that was. */
    private long position;

    private long millis;

    /** When the writer was last fast. */
    private long fastMillis;

    /** How far the log was durable. */
    private long durable;

    private long segment;

    /** Up to where the pages of that segment are ready, if nothing was synced since. */
    private long done;

    /** The same for the segment after it. */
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

    /** Looks how fast the writer is, and gets ready what he comes to. For one thread at a time. */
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

    /** Returns how many bytes are made ready for who has written so many in a time. */
    static long bytesAhead(long written, long millis) {
        long rate = written / Math.max(1, millis);
        return rate < RATE_MIN ? 0 : rate * AHEAD_MILLIS;
    }
}
