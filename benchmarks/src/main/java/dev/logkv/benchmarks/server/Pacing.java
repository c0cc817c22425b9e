package dev.logkv.benchmarks.server;

import static dev.logkv.benchmarks.server.Part.requireRange;

import dev.logkv.benchmarks.server.Latencies.Percentiles;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the latency benchmarks share: their options, the client's warm-up, and their periods. */
@Command(
        footer =
                """

                Half of the requests are SET, and half GET. Each latency counts from the time at which the request
                was due, also if it is redirected. The load begins as soon as new, empty processes are ready. A
                single server and Redis fsync once a second, and Redis rewrites its append-only file as usual. The
                client first warms up in its own process. Each GET must return that key's value, and a cluster's
                replicas must end with equal digests.\
                """)
public final class Pacing {

    public static final String LATER = "later";

    private static final int RATE_MAX = 1_000_000;

    /** Each request takes 12 bytes of the client's heap. */
    private static final int REQUESTS_MAX = 20_000_000;

    /** The JIT compiler counts calls, so a slow run needs the same warm-up as a fast one. */
    private static final int WARM_UP_RATE = 20_000;

    /** Few enough that a run of the warm-up has both hits and misses. */
    private static final int WARM_UP_KEYS = 2_000;

    /** Several short runs also compile the start and the end of one. */
    private static final double WARM_UP_RUN_SECONDS = 0.5;

    /** At the highest rate, this fills the buffers of two connections. */
    private static final double BURST_SECONDS = 0.002;

    private static final int WARM_UP_REQUESTS_PER_REDIRECTION = 500;
    private static final Duration IDLE_WINDOW = Duration.ofMillis(200);

    @Option(names = "--rate", paramLabel = "N", description = "Requests per second.")
    private int rate;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a run.")
    private int seconds = 60;

    @Option(
            names = "--window",
            paramLabel = "SECONDS",
            description = "Length of the first period, and of each later one.")
    private int windowSeconds = 10;

    @Option(names = "--keys", paramLabel = "N", description = "Range of the random keys.")
    private int keys = 1_000_000;

    @Option(names = "--value-bytes", paramLabel = "N", description = "Size of a value.")
    private int valueBytes = 200;

    @Option(names = "--connections", paramLabel = "N", description = "Connections.")
    private int connections = 32;

    @Option(names = "--rounds", paramLabel = "N", description = "Runs, each on new processes.")
    private int rounds = 3;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Warm-up of the client, before any server starts.")
    private double warmUpSeconds = 5;

    @Mixin private QuietRounds quiet = new QuietRounds();

    /**
     * One run on new processes.
     *
     * @param windows its consecutive windows
     * @param periods those that the report shows, by name
     * @param costs what it took, by name and unit
     */
    public record Round(
            List<Percentiles> windows,
            Map<String, Percentiles> periods,
            Map<String, Double> costs) {}

    /** A round, and the times that it summarizes. */
    public record Measured(PacedLoad.Result result, Round round) {}

    public Pacing(int rate) {
        this.rate = rate;
    }

    public void validate() {
        requireRange("--rate", rate, 1, RATE_MAX);
        requireRange("--window", windowSeconds, 1, 1_800);
        requireRange("--seconds", seconds, 2.0 * windowSeconds, 3_600);
        requireRange("--rate times --seconds", (double) rate * seconds, 1, REQUESTS_MAX);
        requireRange("--keys", keys, 1, 1e9);
        requireRange("--value-bytes", valueBytes, 1, PacedLoad.VALUE_BYTES_MAX);
        requireRange("--connections", connections, 1, 1_000);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--warm-up", warmUpSeconds, 0, 3_600);
        quiet.validate();
    }

    public int rate() {
        return rate;
    }

    public int seconds() {
        return seconds;
    }

    public int rounds() {
        return rounds;
    }

    /**
     * Runs the client on {@link ScratchServer}s, with the redirections and backlogs of real ones.
     */
    public void warmUp(Duration timeout) throws IOException {
        var steady =
                new PacedLoad.Plan(
                        WARM_UP_RATE, WARM_UP_RUN_SECONDS, WARM_UP_KEYS, valueBytes, connections);
        var burst = new PacedLoad.Plan(RATE_MAX, BURST_SECONDS, WARM_UP_KEYS, valueBytes, 2);
        for (int run = 0; run < warmUpSeconds / WARM_UP_RUN_SECONDS; run++) {
            for (PacedLoad.Plan plan : List.of(burst, steady)) {
                try (var server = ScratchServer.start(Pacing::redirectSome)) {
                    new PacedLoad(plan, timeout, System::nanoTime).run(List.of(server.port()));
                }
            }
        }
    }

    /**
     * Returns a client for a run and some seconds after it, once this JVM has no collection or
     * compilation left to do. Call it before a server starts.
     */
    public PacedLoad client(int furtherSeconds, Duration timeout)
            throws IOException, InterruptedException {
        var plan =
                new PacedLoad.Plan(rate, seconds + furtherSeconds, keys, valueBytes, connections);
        var load = new PacedLoad(plan, timeout, System::nanoTime);
        System.gc();
        Poll.until(
                "the client to become idle",
                timeout,
                List.of(),
                () -> {
                    long before = ownCpuTicks();
                    Thread.sleep(IDLE_WINDOW);
                    return ownCpuTicks() == before ? before : null;
                });
        return load;
    }

    /** Runs a round that calls {@link #run}, and repeats it if the machine paused during that. */
    public Round quietRound(QuietRounds.Step<Round> round, Consumer<String> progress)
            throws IOException, InterruptedException {
        QuietRounds.Attempt<Round> kept = quiet.run(round, progress);
        kept.result().costs().put(QuietRounds.PAUSE_COLUMN, kept.pauseMillis());
        return kept.result();
    }

    /**
     * Runs a client on servers, of which the first gets the requests. The caller may add periods
     * and costs to the round.
     */
    public Measured run(PacedLoad load, List<Server> servers)
            throws IOException, InterruptedException {
        double cpuBefore = Server.cpuSeconds(servers);
        long compiledBefore = compilationMillis();
        PacedLoad.Result result =
                quiet.watch(() -> load.run(servers.stream().map(Server::port).toList()));
        long compiled = compilationMillis() - compiledBefore;
        double cpuSeconds = Server.cpuSeconds(servers) - cpuBefore;
        long memoryBytes = 0;
        for (Server server : servers) {
            memoryBytes += server.anonymousBytes();
        }
        var costs = new LinkedHashMap<String, Double>();
        costs.put("CPU us/request", cpuSeconds * 1e6 / result.latencies().requests());
        costs.put("anonymous MiB at the end", memoryBytes / Part.MEBIBYTE);
        costs.put("client's p99 send delay, ms", result.sendDelays().from(0, seconds).p99());
        costs.put("client's JIT compilation, ms", (double) compiled);
        List<Percentiles> windows = result.latencies().windows(seconds, windowSeconds);
        return new Measured(result, new Round(windows, periods(windows, windowSeconds), costs));
    }

    /** Returns the first window, and the median and the worst of those in the second half. */
    static Map<String, Percentiles> periods(List<Percentiles> windows, int windowSeconds) {
        List<Percentiles> later = windows.subList(windows.size() / 2, windows.size());
        var periods = new LinkedHashMap<String, Percentiles>();
        periods.put("first " + windowSeconds + " s", windows.getFirst());
        periods.put(LATER, Percentiles.combine(later, Samples::median));
        periods.put(LATER + ", worst", Percentiles.combine(later, Collections::max));
        return periods;
    }

    public String describe() {
        return String.format(
                Locale.ROOT,
                "Requests per second: %,d, half of them `SET`; connections: %d; keys: %,d; value bytes:"
                        + " %,d; each run: %d s; rounds: %d. \"Later\" is the median of the windows of %d s"
                        + " in the second half of a run, and \"worst\" their maximum. Cells are medians"
                        + " and ranges of the rounds. A ratio above 1 is a loss. %s",
                rate,
                connections,
                keys,
                valueBytes,
                seconds,
                rounds,
                windowSeconds,
                quiet.describe());
    }

    private static String redirectSome(int port, int request, String reply) {
        return request % WARM_UP_REQUESTS_PER_REDIRECTION == 0
                ? ScratchServer.redirection(port)
                : reply;
    }

    private static long ownCpuTicks() throws IOException {
        return Server.parseCpuTicks(Files.readString(Path.of("/proc/self/stat")));
    }

    private static long compilationMillis() {
        return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
    }
}
