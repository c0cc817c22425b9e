package dev.logkv.server.http;

import dev.logkv.server.node.SlowLog;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A periodic task on the commands' event loop. It measures how late it runs, which includes pauses
 * of the whole JVM, and copies the slow log, which only that thread may read. Thread-safe.
 */
final class LoopProbe {

    /** The time between visits. A shorter delay of the event loop may go unnoticed. */
    static final long INTERVAL_MILLIS = 100;

    /** How many slow commands the page shows; the default of {@code SLOWLOG GET}. */
    private static final int ENTRIES_MAX = 10;

    /** The newest entries of the slow log, and its threshold. */
    record SlowCommands(List<SlowLog.Entry> entries, long thresholdMicros) {}

    private final SlowLog slowLog;
    private final LongSupplier nanos;
    private volatile SlowCommands slowCommands;
    private long visitNanos;
    private long delayNanosMax;

    LoopProbe(SlowLog slowLog, LongSupplier nanos) {
        this.slowLog = slowLog;
        this.nanos = nanos;
        slowCommands = new SlowCommands(List.of(), slowLog.thresholdMicros());
        visitNanos = nanos.getAsLong();
    }

    /** Must be called on the event loop, {@link #INTERVAL_MILLIS} after the previous visit. */
    synchronized void visit() {
        delayNanosMax = delayNanos();
        visitNanos = nanos.getAsLong();
        try {
            slowCommands =
                    new SlowCommands(
                            slowLog.entries().stream().limit(ENTRIES_MAX).toList(),
                            slowLog.thresholdMicros());
        } catch (OutOfMemoryError _) {
            // The earlier copy stays. That is no reason for the loop to close its connections.
        }
    }

    /** Returns the longest delay since the last call, including one that has not ended. */
    synchronized long takeDelayNanos() {
        long delay = delayNanos();
        delayNanosMax = 0;
        return delay;
    }

    /** Returns the slow log as of the last visit. */
    SlowCommands slowCommands() {
        return slowCommands;
    }

    private long delayNanos() {
        long dueNanos = visitNanos + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
        return Math.max(delayNanosMax, nanos.getAsLong() - dueNanos);
    }
}
