package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.measure.LatencySpikes;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.Monitors;
import dev.logkv.server.node.SlowLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records commands in the statistics and the slow log, and shows them to monitors. It holds the
 * records of nested commands back while their request may still be undone and retried, because the
 * retry runs them again. During an {@link Offload} it holds back all records, because only the
 * event loop may apply them.
 */
final class Tally {
    /** Once a request has this many held calls, they are collapsed into per-command totals. */
    private static final int CALLS_MAX = 1 << 14;

    /**
     * The limit for other held records, such as slow log entries. It bounds their memory: at the
     * limit, the records are released, and the request can no longer be retried.
     */
    private static final int OTHERS_MAX = 1 << 8;

    private final Statistics statistics;
    private final SlowLog slowLog;
    private final Monitors monitors;

    // The calls that are held back, and the time of each.
    private @Nullable Command[] commands = new Command[0];
    private long[] nanos = new long[0];
    private int calls;

    private final List<Runnable> others = new ArrayList<>();

    private boolean isOffloaded;

    // How many of the held records are those of an offload's finished requests.
    private int keptCalls;
    private int keptOthers;

    Tally(Statistics statistics, SlowLog slowLog, Monitors monitors) {
        this.statistics = statistics;
        this.slowLog = slowLog;
        this.monitors = monitors;
    }

    void beginOffload() {
        isOffloaded = true;
    }

    void endOffload() {
        discard();
        isOffloaded = false;
        keptCalls = 0;
        keptOthers = 0;
        release();
    }

    /**
     * Called before a command runs. If it is a script, this prepares its MONITOR line, which must
     * precede the lines of the script's commands. Other commands are shown after they have run.
     */
    void begin(Call call) {
        if (isShown(call, true)) {
            others.add(monitors.prepare(call));
        }
    }

    /** Records an execution now. A command that resumes after a wait has been counted already. */
    void record(Call call, long elapsedNanos) {
        if (isOffloaded) {
            keep(call, elapsedNanos);
            return;
        }
        release();
        count(call.command(), call.isResumed() ? 0 : 1, elapsedNanos);
        if (slowLog.isSlow(call, elapsedNanos)) {
            slowLog.prepare(call, elapsedNanos).run();
        }
        if (isShown(call, false)) {
            monitors.prepare(call).run();
        }
        if (statistics.spikes().isSpike(elapsedNanos)) {
            prepareSpike(call, elapsedNanos).run();
        }
    }

    /** Records a nested execution at the next {@link #release}. */
    void hold(Call call, long elapsedNanos) {
        if (calls - keptCalls == CALLS_MAX) {
            sumUp();
        }
        if (calls == nanos.length) {
            commands = Arrays.copyOf(commands, 2 * calls + 1);
            nanos = Arrays.copyOf(nanos, 2 * calls + 1);
        }
        commands[calls] = call.command();
        nanos[calls++] = elapsedNanos;
        if (slowLog.isSlow(call, elapsedNanos)) {
            others.add(slowLog.prepare(call, elapsedNanos));
        }
        if (isShown(call, false)) {
            others.add(monitors.prepare(call));
        }
    }

    /** Holds an arbitrary statistics or log update until the next {@link #release}. */
    void hold(Runnable record) {
        others.add(record);
    }

    boolean isFull() {
        return others.size() >= OTHERS_MAX;
    }

    /** Applies all held records. */
    void release() {
        assert !isOffloaded;
        if (calls == 0 && others.isEmpty()) {
            return;
        }
        try {
            for (int i = 0; i < calls; i++) {
                count(Objects.requireNonNull(commands[i]), 1, nanos[i]);
            }
            others.forEach(Runnable::run);
        } finally {
            discard();
        }
    }

    void discard() {
        calls = keptCalls;
        others.subList(keptOthers, others.size()).clear();
    }

    private void sumUp() {
        var sums = new HashMap<Command, LongSummaryStatistics>();
        for (; calls > keptCalls; calls--) {
            sums.computeIfAbsent(
                            Objects.requireNonNull(commands[calls - 1]),
                            _ -> new LongSummaryStatistics())
                    .accept(nanos[calls - 1]);
        }
        others.add(
                () ->
                        sums.forEach(
                                (command, sum) ->
                                        count(command, (int) sum.getCount(), sum.getSum())));
    }

    private void keep(Call call, long elapsedNanos) {
        hold(call, elapsedNanos);
        if (statistics.spikes().isSpike(elapsedNanos)) {
            others.add(prepareSpike(call, elapsedNanos));
        }
        keptCalls = calls;
        keptOthers = others.size();
    }

    private Runnable prepareSpike(Call call, long elapsedNanos) {
        LatencySpikes.Event event =
                call.command().has(Flag.FAST)
                        ? LatencySpikes.Event.FAST_COMMAND
                        : LatencySpikes.Event.COMMAND;
        long millis = call.now();
        return () -> statistics.spikes().record(event, millis, elapsedNanos);
    }

    private boolean isShown(Call call, boolean atStart) {
        return !isOffloaded
                && monitors.shows(call)
                && call.command().has(Flag.RUNS_SCRIPT) == atStart
                && Execution.of(call).isFirstPart();
    }

    private void count(Command command, int count, long elapsedNanos) {
        statistics.add(Counter.TOTAL_COMMANDS_PROCESSED, count);
        statistics.add(command, CommandCounter.CALLS, count);
        statistics.add(command, CommandCounter.NANOS, elapsedNanos);
        statistics.addDuration(command, count > 1 ? elapsedNanos / count : elapsedNanos, count);
    }
}
