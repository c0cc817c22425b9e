package dev.logkv.benchmarks.shape;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Counts the entries that the engine visits and the bytes that the current thread allocates. Not
 * thread-safe: an {@link InlineScheduler} keeps the whole store on one thread.
 */
public final class WorkCounter {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static long allVisits;

    private long excludedVisits;
    private long excludedBytes;
    private int depth;

    WorkCounter() {}

    /** Called by the methods that {@link CountingLoader} has instrumented. */
    public static void visit() {
        allVisits++;
    }

    long visits() {
        return allVisits - excludedVisits;
    }

    long bytes() {
        return THREADS.getCurrentThreadAllocatedBytes() - excludedBytes;
    }

    /** Stops counting until the matching {@link #resume}. Calls may be nested. */
    void suspend() {
        if (depth++ == 0) {
            excludedVisits -= allVisits;
            excludedBytes -= THREADS.getCurrentThreadAllocatedBytes();
        }
    }

    void resume() {
        if (--depth == 0) {
            excludedVisits += allVisits;
            excludedBytes += THREADS.getCurrentThreadAllocatedBytes();
        }
    }
}
