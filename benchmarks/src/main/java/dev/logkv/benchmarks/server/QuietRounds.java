package dev.logkv.benchmarks.server;

import static dev.logkv.benchmarks.server.Part.requireRange;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.workload.MachinePauses;
import java.io.IOException;
import java.util.Locale;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * Repeats a round during which the machine paused, because a pause would be charged to the server.
 * The choice among the attempts depends only on the pauses, never on the results. Not thread-safe.
 */
public final class QuietRounds {

    public static final String PAUSE_COLUMN = "machine's longest pause, ms";

    @Option(
            names = "--pause",
            paramLabel = "MILLIS",
            description = "A pause of the machine from which a round is repeated.")
    private int pauseMillis = 20;

    @Option(names = "--attempts", paramLabel = "N", description = "Attempts of a round, at most.")
    private int attempts = 3;

    private int repeated;
    private int keptWithPause;
    private long beganNanos;
    private long endedNanos;

    /** A round, or a part of one. */
    public interface Step<T> {
        T run() throws IOException, InterruptedException;
    }

    /** A round's result, and the machine's longest pause during its measurement; 0 for none. */
    public record Attempt<T>(T result, double pauseMillis) {}

    public void validate() {
        requireRange("--pause", pauseMillis, 10, 60_000);
        requireRange("--attempts", attempts, 1, 100);
    }

    /** Runs a round, which must {@link #watch} its measurement, until the machine is quiet. */
    public <T> Attempt<T> run(Step<T> round, Consumer<String> progress)
            throws IOException, InterruptedException {
        return choose(
                () -> {
                    // The watchers start first, so that their start disturbs no measurement.
                    var pauses = new MachinePauses();
                    T result;
                    try (pauses) {
                        result = round.run();
                    }
                    return new Attempt<>(
                            result, pauses.longestDuring(beganNanos, endedNanos) / 1e6);
                },
                progress);
    }

    /** Runs the part of a round in which pauses count. */
    public <T> T watch(Step<T> measurement) throws IOException, InterruptedException {
        beganNanos = System.nanoTime();
        T result = measurement.run();
        endedNanos = System.nanoTime();
        return result;
    }

    /** Returns the first attempt without a pause, or else the one with the shortest. */
    <T> Attempt<T> choose(Step<Attempt<T>> round, Consumer<String> progress)
            throws IOException, InterruptedException {
        Attempt<T> best = round.run();
        for (int made = 1; made < attempts && best.pauseMillis() >= pauseMillis; made++) {
            progress.accept(
                    "repeating the round: the machine paused for at least "
                            + Figures.number(best.pauseMillis())
                            + " ms");
            repeated++;
            Attempt<T> next = round.run();
            best = next.pauseMillis() < best.pauseMillis() ? next : best;
        }
        if (best.pauseMillis() >= pauseMillis) {
            keptWithPause++;
        }
        return best;
    }

    public String describe() {
        String text =
                String.format(
                        Locale.ROOT,
                        "Repetitions because the machine paused for %d ms or more: %d.",
                        pauseMillis,
                        repeated);
        return keptWithPause == 0
                ? text
                : String.format(
                        Locale.ROOT,
                        "%s **Rounds with such a pause in all %d attempts: %d. The attempt with the"
                                + " shortest pause was kept, and its longest waits may be the machine's.**",
                        text,
                        attempts,
                        keptWithPause);
    }
}
