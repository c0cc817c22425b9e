package dev.logkv.server.http;

import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Delays;
import dev.logkv.server.node.SlowLog;
import dev.logkv.server.node.Ticker;
import java.util.List;

/**
 * Samples the command event loop for the status page. At each {@link Ticker} tick, it measures how
 * late the tick runs, which includes JVM pauses, and copies the slow log, which only the event loop
 * may read. A delay shorter than the tick interval may go unnoticed. Thread-safe.
 */
final class LoopProbe {

    /** How many slow commands the page shows; the default of {@code SLOWLOG GET}. */
    private static final int ENTRIES_MAX = 10;

    /** The newest entries of the slow log, and its threshold. */
    record SlowCommands(List<SlowLog.Entry> entries, long thresholdMicros) {}

    private final SlowLog slowLog;
    private final Ticker ticker;
    private final Delays delays;
    private volatile SlowCommands slowCommands;

    LoopProbe(SlowLog slowLog, Ticker ticker, Delays delays) {
        this.delays = delays;
        this.slowLog = slowLog;
        this.ticker = ticker;
        slowCommands = new SlowCommands(List.of(), slowLog.thresholdMicros());
    }

    /**
     * Records the delay, and copies the slow log. Call it on the event loop as each tick begins.
     */
    void visit() {
        try {
            delays.record(Delay.EVENT_LOOP, ticker.overdueNanos());
            slowCommands =
                    new SlowCommands(
                            slowLog.entries().stream().limit(ENTRIES_MAX).toList(),
                            slowLog.thresholdMicros());
        } catch (OutOfMemoryError _) {
            // Keep the previous copy. Rethrowing would make the loop close all its connections.
        }
    }

    /** See {@link Delays#longestSeconds}. The result includes the delay of a tick that is due. */
    double longestSeconds(Delay cause, int spanSeconds) {
        delays.record(Delay.EVENT_LOOP, ticker.overdueNanos());
        return delays.longestSeconds(cause, spanSeconds);
    }

    /** Returns the slow log as of the last visit. */
    SlowCommands slowCommands() {
        return slowCommands;
    }
}
