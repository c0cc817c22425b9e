package dev.logkv.benchmarks.speed;

import dev.logkv.benchmarks.server.Names;
import dev.logkv.benchmarks.server.Part;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.suite.ReportFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code speed} subcommand. {@code speed.sh} builds both sides, and passes the hidden options.
 */
@Command(
        name = "speed",
        description = "Whether this checkout is slower than a commit, by default the last release.",
        customSynopsis =
                "benchmarks/run.sh speed [COMMIT | DIRECTORY] [--seed-loss get|put|set] [OPTIONS]",
        footer =
                """

                Workloads:
                  put        a fill of 500,000 entries in random order, and overwrites; turns wait for compactions
                  get, scan  random gets, or seeks that read 50 entries, in four runs and a memtable
                  ycsb       YCSB E on that store, with two more runs
                  step       the same seeks after a compaction
                  burst      put, with one scan before the fill, and a few after it and after the overwrites
                  threads    two threads that open a snapshot for each get of a hot key, in a compacted store
                  set, mix   a server with a heap of 64 MiB: pipelined SET, or 16 commands on all types
                  ranks      ZINCRBY and ZREVRANK on that server
                  pages      GET of 30 KB on that server
                  cluster    pipelined SET and GET on three nodes with one shard
                  reader     one GET at a time on those nodes
                  quiet      a library with ten writes a second, a server with one, and an idle node

                The figures cover all threads of the store's processes, and not the server's clients. Bytes
                written are the store's own count, because the kernel charges a small write with its whole
                folio. Where timing decides whether a compaction is included, only the logs count, or the
                figure is not judged. "Cold" begins with the process. "Warm" follows a warm-up and omits the
                JIT compiler's time; a cluster is only partly warm by then.

                The workload quiet takes about half a minute besides --seconds. It compares the start, the
                resident memory, the CPU time and, as root, the bytes at the disk, with wide tolerances.

                A pair is a new process of each build, and the two take short turns. Each workload gets two
                pairs, and more while it is in doubt. "Noise" is the ratio's 95 %% confidence interval.

                Verdicts:
                  LOSS, gain  the costs differ by more than 5 %%, at a confidence of 99.9 %%
                  ok          a loss of 15 %% is ruled out
                  suspect     a loss of 15 %% is ruled out, but the ratio is above 1.05
                  TOO NOISY   the time ended before a loss of 15 %% was shown or ruled out

                Exit codes: 0 no loss was found; 1 a loss, a wrong result or a failed process; 2 invalid
                arguments or a failed build.\
                """,
        showDefaultValues = true,
        sortOptions = false)
public final class SpeedCommand implements Callable<Integer> {

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);
    private static final int SECONDS_PER_WORKLOAD = 60;
    private static final int SECONDS_MAX = 600;

    @Spec private CommandSpec spec;

    @Option(names = "--only", paramLabel = "A,B", description = "Some of the workloads below.")
    private String only = "all";

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description =
                    "Time for pairs; a suspected loss gets 150 more. Default: 60 for each"
                            + " workload, and at most 600.")
    private @Nullable Integer seconds;

    @Option(
            names = "--scale",
            paramLabel = "X",
            description = "Factor of the data and of the operations.")
    private double scale = 1;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Where the temporary stores are created.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--output", paramLabel = "DIR", description = "Receives the report.")
    private Path output = Path.of("benchmarks/target/speed-report");

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    /** Only checks the options, so that a mistake does not wait for the builds. */
    @Option(names = "--check", hidden = true)
    private boolean isCheck;

    @Option(names = "--checkout", hidden = true)
    private Path checkout = Path.of(".");

    @Option(names = "--base", hidden = true)
    private Path base = Path.of(".");

    @Option(names = "--base-name", hidden = true)
    private String baseName = "the base";

    @Override
    public Integer call() throws IOException, InterruptedException {
        var names = new ArrayList<>(List.of(only.split(",", -1)));
        boolean isQuietWanted = names.remove("quiet") || only.equals("all");
        List<Workload> workloads =
                names.isEmpty()
                        ? List.of()
                        : Names.select(
                                "workload", String.join(",", names), List.of(Workload.values()));
        int limit =
                seconds != null
                        ? seconds
                        : Math.clamp(
                                (long) SECONDS_PER_WORKLOAD * workloads.size(), 1, SECONDS_MAX);
        Part.requireRange("--seconds", limit, 1, 86_400);
        Part.requireRange("--scale", scale, 0.001, 20);
        if (isCheck) {
            return ExitCode.OK;
        }
        PrintWriter out = spec.commandLine().getOut();
        List<Sample> samples;
        var quiet = new QuietCheck(List.of());
        try (var sandbox = Sandbox.create(directory, STEP_TIMEOUT)) {
            var builds =
                    new Pair.Builds(
                            sandbox, built(checkout), built(base), sandbox.newDirectory(), scale);
            samples = measure(builds, new Schedule(workloads, limit), out);
            if (isQuietWanted) {
                out.println("quiet: " + sandbox.countDiskWrites());
                quiet = QuietCheck.run(sandbox, built(checkout), built(base));
            }
        } catch (IOException e) {
            spec.commandLine().getErr().println("FAILED: " + e.getMessage());
            return ExitCode.SOFTWARE;
        }
        var report = new SpeedReport(baseName, workloads, samples, quiet);
        new ReportFiles(
                        "speed",
                        report.text(),
                        "",
                        Map.of("base", baseName, "samples", samples, "quiet", quiet.rows()))
                .write(output, directory);
        out.println("\n" + report.text() + "report: " + output.resolve(ReportFiles.REPORT));
        return report.hasLoss() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private static List<Sample> measure(Pair.Builds builds, Schedule schedule, PrintWriter out)
            throws IOException, InterruptedException {
        var samples = new ArrayList<Sample>();
        for (Optional<Workload> next = schedule.next(samples);
                next.isPresent();
                next = schedule.next(samples)) {
            Workload workload = next.get();
            long pairs = Schedule.pairs(workload, samples);
            out.printf(Locale.ROOT, "%-7s pair %d: ", Names.of(workload), pairs + 1).flush();
            Sample sample = Pair.run(builds, workload, pairs);
            samples.add(sample);
            out.printf(
                    Locale.ROOT,
                    "%4.1f s, CPU ratio %.2f cold and %.2f warm\n",
                    sample.seconds(),
                    new Figure(workload, false, Figure.Cost.CPU).estimate(List.of(sample)).ratio(),
                    new Figure(workload, true, Figure.Cost.CPU).estimate(List.of(sample)).ratio());
        }
        return samples;
    }

    /** Without this check, the class path would silently fall back to the benchmarks' engine. */
    private static Path built(Path build) {
        if (!Files.isRegularFile(build.resolve(EngineInstance.JAR))) {
            throw new IllegalArgumentException(build + " has no " + EngineInstance.JAR);
        }
        return build.toAbsolutePath();
    }
}
