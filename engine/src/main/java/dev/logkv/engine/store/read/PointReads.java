package dev.logkv.engine.store.read;

import dev.logkv.engine.base.encoding.ThreadStripes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;

/**
 * Tracks the point reads in progress, so that memory and mappings are not released under them.
 * Thread-safe.
 *
 * <p>Point reads do not pin their view, because a {@link Pin} costs an allocation and a lock.
 * Closing an arena under a reader is memory-safe, but the JVM would throw in the reader and set its
 * interrupt flag.
 *
 * <p>The scheme is sleepable RCU (McKenney, "Sleepable Read-Copy Update", 2006). There are two
 * counters, each striped by thread. A reader increments the counter of the current epoch before it
 * takes the view. So once both counters have been seen at zero after an object left the view, no
 * reader can still be using it. The waiting thread starts a new epoch whenever the previous epoch's
 * counter is zero. The other counter then only falls, however long reads take and overlap.
 */
public final class PointReads {

    /** The number of words that this class uses at the start of each stripe: its two counters. */
    static final int WORDS = 2;

    private static final int CHECKS = 40;
    private static final long CHECK_NANOS = 50_000;

    private static final VarHandle COUNT = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] counts;

    private volatile int epoch;

    // A logical clock that orders tickets and observations of zero. Guarded by this.
    private long last;
    private final long[] seenEmpty = new long[2];

    /** Creates the counters in the stripes of {@link Readers}. */
    PointReads(long[] stripes) {
        counts = stripes;
    }

    /** Registers a read and returns the token for {@link #end}. Call it before taking the view. */
    int begin() {
        int counter = ThreadStripes.start(ThreadStripes.own(), ThreadStripes.LONGS) + (epoch & 1);
        COUNT.getAndAdd(counts, counter, 1L);
        return counter;
    }

    void end(int counter) {
        COUNT.getAndAdd(counts, counter, -1L);
    }

    /** Returns a ticket for {@link #await} that covers all reads begun so far. */
    public synchronized long ticket() {
        return ++last;
    }

    /**
     * Waits a few milliseconds at most for all reads of a ticket to end. Returns false if one is
     * still running; a later call resumes the wait.
     */
    public synchronized boolean await(long ticket) {
        for (int i = 0; i < CHECKS; i++) {
            advanceEpoch();
            if (Math.min(seenEmpty[0], seenEmpty[1]) > ticket) {
                return true;
            }
            LockSupport.parkNanos(CHECK_NANOS);
        }
        return false;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the monitor; readers only read it
    private void advanceEpoch() {
        int present = epoch & 1;
        if (isEmpty(present)) {
            seenEmpty[present] = ++last;
        }
        if (isEmpty(1 - present)) {
            seenEmpty[1 - present] = ++last;
            epoch++;
        }
    }

    private boolean isEmpty(int parity) {
        for (int stripe = 0; stripe < ThreadStripes.COUNT; stripe++) {
            int counter = ThreadStripes.start(stripe, ThreadStripes.LONGS) + parity;
            if ((long) COUNT.getVolatile(counts, counter) != 0) {
                return false;
            }
        }
        return true;
    }
}
