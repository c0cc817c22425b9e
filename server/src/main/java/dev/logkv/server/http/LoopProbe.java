package dev.logkv.server.http;

import dev.logkv.server.node.SlowLog;
import dev.logkv.server.node.Ticker;
import java.util.List;

/**
 * Observes the ticks of the commands' event loop. It measures how late they run, which includes
 * pauses of the whole JVM, and copies the slow log, which only that thread may read. A delay that
 * is shorter than the time between two ticks may go unnoticed. Thread-safe.
 */
final class LoopProbe {

    /** How many slow commands the page shows; the default of {@code SLOWLOG GET}. */
    private static final int ENTRIES_MAX = 10;

    /** The newest entries of the slow log, and its threshold. */
    record SlowCommands(List<SlowLog.Entry> entries, long thresholdMicros) {}

    private final SlowLog slowLog;
    private final Ticker ticker;
    private volatile SlowCommands slowCommands;
    private long delayNanosMax;

    LoopProbe(SlowLog slowLog, Ticker ticker) {
        this.slowLog = slowLog;
        this.ticker = ticker;
        slowCommands = new SlowCommands(List.of(), slowLog.thresholdMicros());
    }

    /** Must be called on the event loop, at the beginning of each tick. */
    synchronized void visit() {
        delayNanosMax = delayNanos();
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
        return Math.max(delayNanosMax, ticker.overdueNanos());
    }
}
