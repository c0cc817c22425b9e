package dev.logkv.benchmarks;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Engines;
import dev.logkv.benchmarks.suite.Request;
import dev.logkv.benchmarks.suite.Suite;
import dev.logkv.benchmarks.workload.Families;
import dev.logkv.benchmarks.workload.Plan;
import dev.logkv.benchmarks.workload.ShapePlan;
import dev.logkv.benchmarks.workload.StandalonePlan;
import dev.logkv.benchmarks.workload.Trades;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of a run, shared by every {@link Preset}. */
@Command(showDefaultValues = true, sortOptions = false, abbreviateSynopsis = true)
final class SuiteCommand implements Callable<Integer> {

    /** The budget for an engine's caches and buffers; every default-sized store fits into it. */
    private static final long MEMORY_BYTES = 2L << 30;

    @Spec private CommandSpec spec;

    @Option(
            names = "--engines",
            paramLabel = "A,B",
            description =
                    "Engines to run; ratios are those of the first. logkv@DIR is the build with its classes in DIR.")
    private String engines = "all";

    @Option(
            names = "--workloads",
            paramLabel = "A,B",
            description = "Workloads or whole families to measure.")
    private String workloads = "all";

    @Option(names = "--entries", paramLabel = "N", description = "Entries in a store.")
    private int entries = 4_000_000;

    @Option(
            names = "--operations",
            paramLabel = "N",
            description = "Operations per workload. Default: --entries.")
    private @Nullable Integer operations;

    @Option(names = "--rounds", paramLabel = "N", description = "Repetitions of the whole run.")
    private int rounds = 1;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Warm-up before reads and synced puts.")
    private double warmUp = 5;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "Time limit per workload; six times that for overwrites and deletes.")
    private double seconds = 300;

    @Option(
            names = "--sustained",
            paramLabel = "SECONDS",
            description = "Duration of the sustained overwrite.")
    private double sustained = 600;

    @Option(
            names = "--rest",
            paramLabel = "SECONDS",
            description = "Idle time before disk space is measured.")
    private double rest = 12;

    @Option(
            names = "--compacted",
            arity = "1",
            paramLabel = "BOOLEAN",
            description =
                    "Whether points, ycsb and the data sets compact their store before the reads.")
    private boolean compacted;

    @Option(
            names = "--costs",
            arity = "1",
            paramLabel = "BOOLEAN",
            description = "Whether to report CPU time, stalls, flushes and compactions.")
    private boolean costs;

    @Option(
            names = "--steps",
            paramLabel = "SMALL,LARGE",
            description = "Steps of the two runs of an application shape.")
    private String steps = "20000,2000000";

    @Option(
            names = "--cpu-seconds",
            paramLabel = "SECONDS",
            description = "CPU time limit of the large run of a shape.")
    private double cpuSeconds = 20;

    @Option(
            names = "--memory-limit",
            paramLabel = "MIB",
            description = "Memory, with page cache, of the memory-limited workloads.")
    private long memoryLimit = 1024;

    @Option(
            names = "--memory-multiple",
            paramLabel = "X",
            description = "Size of the larger-than-memory store, in multiples of --memory-limit.")
    private double memoryMultiple = 4;

    @Option(
            names = "--span-seconds",
            paramLabel = "SECONDS",
            description = "Duration of each read workload of slow-device.")
    private double spanSeconds = 2;

    @Option(
            names = "--read-kib",
            paramLabel = "N",
            description = "Read bandwidth of the disk in KiB per second.")
    private int readKiB = 1024;

    @Option(
            names = "--trades",
            paramLabel = "FILE",
            description =
                    "Real trades for the compressible data: CSV with the columns "
                            + Trades.HEADER
                            + ". Default: generated ones.")
    private @Nullable Path trades;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description = "Maximum heap of each measured JVM.")
    private String heap = "2g";

    @Option(names = "--seed", paramLabel = "N", description = "Seed of values and random choices.")
    private long seed = 1;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Where the temporary stores are created.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--output", paramLabel = "DIR", description = "Where the report is written.")
    private Path output = Path.of("benchmarks/target/report");

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    @Override
    public Integer call() throws IOException {
        List<EngineKind> kinds =
                engines.equals("all")
                        ? Engines.all()
                        : Stream.of(engines.split(",")).map(Engines::named).toList();
        var request =
                new Request(kinds, plan(), positive("--rounds", rounds), heap, directory, output);
        List<String> failures = Suite.run(request, spec.commandLine().getOut());
        failures.forEach(failure -> spec.commandLine().getErr().println("FAILED: " + failure));
        return failures.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    Plan plan() {
        if (!steps.matches("\\d{1,9},\\d{1,9}")) {
            throw new IllegalArgumentException("--steps is " + steps + "; must be SMALL,LARGE");
        }
        if (!(memoryMultiple * memoryLimit >= 1)) {
            throw new IllegalArgumentException(
                    "--memory-multiple is "
                            + memoryMultiple
                            + "; must give at least 1 MiB of data");
        }
        String[] sizes = steps.split(",");
        return new Plan(
                positive("--entries", entries),
                positive("--operations", operations != null ? operations : entries),
                seed,
                warmUp,
                seconds,
                sustained,
                rest,
                MEMORY_BYTES,
                memoryLimit << 20,
                new ShapePlan(Integer.parseInt(sizes[0]), Integer.parseInt(sizes[1]), cpuSeconds),
                new StandalonePlan(
                        spanSeconds,
                        positive("--read-kib", readKiB),
                        memoryMultiple,
                        tradesFile(),
                        compacted,
                        costs),
                Stream.of(workloads.split(","))
                        .flatMap(name -> Families.expand(name).stream())
                        .toList());
    }

    /** Reads the file once, so that a bad one is reported before anything runs. */
    private String tradesFile() {
        if (trades == null) {
            return "";
        }
        Trades.read(trades);
        return trades.toAbsolutePath().toString();
    }

    private static int positive(String option, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(option + " is " + value + "; must be positive");
        }
        return value;
    }
}
