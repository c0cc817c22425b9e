package dev.logkv.server.http;

import dev.logkv.server.executor.SlowLog;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * A task that visits the executor's event loop, to measure how long it waits there and to copy the
 * slow log, which only that thread may read. At most one is under way, and no thread waits for it.
 * Thread-safe.
 */
final class LoopProbe {

    /** The time between visits. A shorter delay of the event loop may go unnoticed. */
    static final long INTERVAL_MILLIS = 100;

    /** How many slow commands the page shows; the default of {@code SLOWLOG GET}. */
    private static final int ENTRIES_MAX = 10;

    /** The newest entries of the slow log, and its threshold. */
    record SlowCommands(List<SlowLog.Entry> entries, long thresholdMicros) {}

    private final SlowLog slowLog;
    private final Executor loop;
    private final LongSupplier nanos;
    private volatile SlowCommands slowCommands;
    private boolean isUnderWay;
    private long sentNanos;
    private long delayNanosMax;

    LoopProbe(SlowLog slowLog, Executor loop, LongSupplier nanos) {
        this.slowLog = slowLog;
        this.loop = loop;
        this.nanos = nanos;
        slowCommands = new SlowCommands(List.of(), slowLog.thresholdMicros());
    }

    synchronized void send() {
        if (!isUnderWay) {
            isUnderWay = true;
            sentNanos = nanos.getAsLong();
            try {
                loop.execute(this::arrive);
            } catch (RejectedExecutionException _) {
                // The event loop has ended, which the health check reports.
            }
        }
    }

    /** Returns the longest wait since the last call, including one that has not ended. */
    synchronized long takeDelayNanos() {
        long delay = Math.max(delayNanosMax, isUnderWay ? nanos.getAsLong() - sentNanos : 0);
        delayNanosMax = 0;
        return delay;
    }

    /** Returns the slow log as of the last visit. */
    SlowCommands slowCommands() {
        return slowCommands;
    }

    private synchronized void arrive() {
        isUnderWay = false;
        delayNanosMax = Math.max(delayNanosMax, nanos.getAsLong() - sentNanos);
        slowCommands =
                new SlowCommands(
                        slowLog.entries().stream().limit(ENTRIES_MAX).toList(),
                        slowLog.thresholdMicros());
    }
}
