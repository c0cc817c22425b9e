package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.measure.LatencySpikes.Event;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.LongConsumer;

/**
 * One attempt's records for the statistics, the slow log and the monitors. They are held back until
 * the event loop concludes the attempt, and are dropped with an attempt that is undone.
 */
final class Tally {
    /** Once a request has this many held calls, they are collapsed into per-command totals. */
    private static final int CALLS_MAX = 1 << 14;

    /**
     * The limit for other held records, such as slow log entries. It bounds their memory: at the
     * limit, the records are released, and the request can no longer be retried.
     */
    private static final int OTHERS_MAX = 1 << 8;

    private record Timed(Command command, long nanos) {}

    private final Workspace work;

    // Both lists are created on first use, because most requests need neither.
    private List<Timed> calls = List.of();
    private List<Runnable> others = List.of();

    /** Whether the command that ends next has been {@linkplain #defer deferred}. */
    private boolean isDeferred;

    Tally(Workspace work) {
        this.work = work;
    }

    /**
     * Called before a command runs. If it is a script, this prepares its MONITOR line, which must
     * precede the lines of the script's commands. Other commands are shown after they have run.
     */
    void begin(Call call) {
        if (isShown(call, true)) {
            hold(work.monitors().prepare(call));
        }
    }

    /** Holds the records of a nested command that has ended. */
    void hold(Call call, long nanos) {
        if (calls.size() == CALLS_MAX) {
            sumUp();
        }
        calls = calls.isEmpty() ? new ArrayList<>() : calls;
        calls.add(new Timed(call.command(), nanos));
        holdLogs(call, nanos);
    }

    /** Holds an arbitrary statistics or log update. */
    void hold(Runnable record) {
        others = others.isEmpty() ? new ArrayList<>() : others;
        others.add(record);
    }

    /**
     * Marks the running command as {@linkplain DeferredReads deferred}. Any thread may pass the
     * time of its remaining work to the result, which counts that time, and makes the command's one
     * entry in the slow log.
     */
    LongConsumer defer(Call call) {
        isDeferred = true;
        long firstNanos = System.nanoTime() - work.timer().nanos();
        return nanos -> Loaders.post(work.loop(), () -> countRest(call, firstNanos, nanos));
    }

    boolean isFull() {
        return others.size() >= OTHERS_MAX;
    }

    /**
     * Applies the held records, and those of the request's own command. A command that resumes
     * after a wait has been counted already.
     */
    void conclude(Call call, long nanos) {
        holdLogs(call, nanos);
        release();
        count(call.command(), call.isResumed() ? 0 : 1, nanos);
        if (work.statistics().spikes().isSpike(nanos)) {
            Event event = call.command().has(Flag.FAST) ? Event.FAST_COMMAND : Event.COMMAND;
            work.statistics().spikes().record(event, call.now(), nanos);
        }
    }

    /** Applies the held records. Only the event loop may call this. */
    void release() {
        if (!calls.isEmpty() || !others.isEmpty()) {
            calls.forEach(call -> count(call.command(), 1, call.nanos()));
            calls = List.of();
            others.forEach(Runnable::run);
            others = List.of();
        }
    }

    private void holdLogs(Call call, long nanos) {
        if (!isDeferred && work.slowLog().isSlow(call, nanos)) {
            hold(work.slowLog().prepare(call, nanos));
        }
        isDeferred = false;
        if (isShown(call, false)) {
            hold(work.monitors().prepare(call));
        }
    }

    private void countRest(Call call, long firstNanos, long nanos) {
        count(call.command(), 0, nanos);
        if (work.slowLog().isSlow(call, firstNanos + nanos)) {
            work.slowLog().prepare(call, firstNanos + nanos).run();
        }
    }

    private void sumUp() {
        var sums = new HashMap<Command, LongSummaryStatistics>();
        for (Timed call : calls) {
            sums.computeIfAbsent(call.command(), _ -> new LongSummaryStatistics())
                    .accept(call.nanos());
        }
        calls = List.of();
        hold(() ->
                sums.forEach((command, sum) -> count(command, (int) sum.getCount(), sum.getSum())));
    }

    private boolean isShown(Call call, boolean atStart) {
        Execution execution = Execution.of(call);
        return !execution.isOffloaded()
                && work.monitors().shows(call)
                && call.command().has(Flag.RUNS_SCRIPT) == atStart
                && execution.isFirstPart();
    }

    private void count(Command command, int count, long nanos) {
        Statistics statistics = work.statistics();
        statistics.add(Counter.TOTAL_COMMANDS_PROCESSED, count);
        statistics.add(command, CommandCounter.CALLS, count);
        statistics.add(command, CommandCounter.NANOS, nanos);
        statistics.addDuration(command, count > 1 ? nanos / count : nanos, count);
    }
}
