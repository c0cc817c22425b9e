package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.SlowLog;

/**
 * Measures commands for the statistics and the slow log. It reads the clock once per command: the
 * end of one is the start of the next, so in a pipeline, a command's time includes its admission.
 */
final class CommandTimer {
    private final Statistics statistics;
    private final SlowLog slowLog;
    private long nanos;

    CommandTimer(Statistics statistics, SlowLog slowLog) {
        this.statistics = statistics;
        this.slowLog = slowLog;
    }

    /** Reads the clock, after a time in which no command ran. */
    long restart() {
        nanos = System.nanoTime();
        return nanos;
    }

    /** Returns the last reading of {@link System#nanoTime}. */
    long nanos() {
        return nanos;
    }

    /** Records an execution. A command that resumes after a wait has been counted already. */
    void record(Call call, long startNanos) {
        long elapsed = restart() - startNanos;
        if (!call.isResumed()) {
            statistics.add(Counter.TOTAL_COMMANDS_PROCESSED, 1);
            statistics.add(call.command(), CommandCounter.CALLS, 1);
        }
        statistics.add(call.command(), CommandCounter.NANOS, elapsed);
        slowLog.offer(call, elapsed);
    }
}
