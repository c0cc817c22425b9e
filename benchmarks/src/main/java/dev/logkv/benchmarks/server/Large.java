package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Disk;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Option;

/**
 * Measures LogKV within a memory limit that includes the page cache: a load in scattered order,
 * random GETs and SETs, and restarts after a graceful stop and after SIGKILL under write load. The
 * key count and a sample of the values are verified after the load and after each restart.
 */
final class Large extends ServerPart {

    private static final int LOAD_STEPS = 20;
    private static final int KILL_PIPELINE = 16;
    private static final List<String> READS = List.of("GET", "key:__rand_int__");

    /** The load makes no garbage, and the overwrites are brief. */
    private static final double SPACE_FACTOR = 1.5;

    /** For the log and a compaction step. */
    private static final long SPACE_MARGIN_BYTES = 4L << 30;

    /** The key and its metadata. */
    private static final int OVERHEAD_BYTES = 40;

    @Option(names = "--keys", paramLabel = "N", description = "Keys to load.")
    private int keys = 20_000_000;

    @Option(names = "--value-bytes", paramLabel = "N", description = "Size of a value.")
    private int valueBytes = 100;

    @Option(names = "--memory-limit", paramLabel = "MIB", description = "Memory, with page cache.")
    private long memoryLimit = 1024;

    @Option(names = "--clients", paramLabel = "N", description = "Connections.")
    private int clients = 50;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "Target duration of the GETs and of the SETs; 0 skips them.")
    private double seconds = 10;

    @Option(
            names = "--load-seconds",
            paramLabel = "SECONDS",
            description = "Time limit of the load.")
    private double loadSeconds = 600;

    @Option(
            names = "--rest",
            paramLabel = "SECONDS",
            description = "Longest wait for compaction after the load.")
    private int restSeconds = 60;

    @Option(names = "--samples", paramLabel = "N", description = "Values per verification.")
    private int samples = 5_000;

    @Option(names = "--restarts", paramLabel = "N", description = "Restarts of each kind.")
    private int restarts = 3;

    @Option(
            names = "--write-seconds",
            paramLabel = "SECONDS",
            description = "Duration of the write load before each SIGKILL.")
    private double writeSeconds = 5;

    private final Map<String, List<Double>> results = new LinkedHashMap<>();
    private final SplittableRandom random = new SplittableRandom(1);

    /** Whether redis-benchmark may have replaced values by {@link #replacement}. */
    private boolean overwritten;

    private long anonymousBytesMax;

    @Override
    public void validate() {
        requireRange("--keys", keys, 1, 1e9);
        requireRange("--value-bytes", valueBytes, 1, 65_536);
        requireRange("--memory-limit", (double) memoryLimit, 16, 1e7);
        requireRange("--clients", clients, 1, 10_000);
        requireRange("--seconds", seconds, 0, 3_600);
        requireRange("--load-seconds", loadSeconds, 1, 86_400);
        requireRange("--rest", restSeconds, 0, 86_400);
        requireRange("--samples", samples, 0, 1e9);
        requireRange("--restarts", restarts, 0, 1_000);
        requireRange("--write-seconds", writeSeconds, 0.1, 3_600);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        RedisBenchmark tool = redisBenchmark(sandbox, clients, keys);
        // This also builds the launcher's jars, outside the limit and the measured starts.
        available(sandbox, List.of(ServerKind.LOGKV));
        MemoryGroup group = sandbox.limitMemory(memoryLimit);
        Server server = server(sandbox, ServerKind.LOGKV, false, group.prefix());
        checkSpace(server.directory());
        try {
            server.start();
            load(server);
            measureRate(tool, server, "GET, cold: right after the load", READS);
            settle(server);
            measureRate(tool, server, "GET, warm: after the rest", READS);
            measureRate(tool, server, "SET", overwrites());
            for (int i = 0; i < restarts; i++) {
                restartGracefully(server);
            }
            for (int i = 0; i < restarts; i++) {
                restartAfterKill(tool, server);
            }
            record("disk at the end, MB", Disk.usedBytes(server.directory()) / 1e6);
        } catch (IOException e) {
            fail("large", e);
            // An exit of the server, as by the OOM killer, is the more useful message.
            server.settle(Duration.ofSeconds(1));
        } finally {
            record("peak memory with page cache, MiB", group.peakBytes() / 0x1p20);
            record(
                    "highest sampled memory outside the page cache, MiB",
                    anonymousBytesMax / 0x1p20);
            report(page);
        }
    }

    private void checkSpace(Path directory) throws IOException {
        long needed =
                (long) (SPACE_FACTOR * keys * (valueBytes + OVERHEAD_BYTES)) + SPACE_MARGIN_BYTES;
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < needed) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "--directory has %,d MB free, but the run needs %,d MB; use another or fewer --keys",
                            free / 1_000_000,
                            needed / 1_000_000));
        }
    }

    private void load(Server server) throws IOException, InterruptedException {
        long began = System.nanoTime();
        var isDone = new AtomicBoolean();
        String[] write = {"SET", RedisBenchmark.key(0), dataset().value(0)};
        var waits = CompletableFuture.supplyAsync(() -> probe(server, write, isDone));
        try (Connection connection = server.connect()) {
            for (long step = 0; step < LOAD_STEPS; step++) {
                if (secondsSince(began) > loadSeconds) {
                    throw new IOException("the load exceeded --load-seconds");
                }
                int to = (int) (keys * (step + 1) / LOAD_STEPS);
                dataset()
                        .load(
                                connection,
                                (int) (keys * step / LOAD_STEPS),
                                to,
                                number -> ColdData.scatter(number, keys));
                sampleMemory(server);
                progress(String.format(Locale.ROOT, "%,d keys, %.1f s", to, secondsSince(began)));
            }
        } finally {
            isDone.set(true);
        }
        record("load, keys/s", keys / secondsSince(began));
        try {
            record("load, another writer's longest wait, ms", Collections.max(waits.get()));
        } catch (ExecutionException e) {
            throw new IOException("the other writer failed: " + e.getCause(), e);
        }
    }

    private void settle(Server server) throws IOException, InterruptedException {
        long began = System.nanoTime();
        boolean idle = rest(server, restSeconds);
        record(idle ? "rest until idle, s" : "rest, still busy after, s", secondsSince(began));
        record("disk after the load, MB", Disk.usedBytes(server.directory()) / 1e6);
        verify(server);
    }

    /** Runs a command without pipelining; the runs that are too short are the warm-up. */
    private void measureRate(RedisBenchmark tool, Server server, String name, List<String> test)
            throws IOException, InterruptedException {
        int requests = tool.firstRequests(1);
        while (seconds > 0) {
            double cpuBefore = server.cpuSeconds();
            RedisBenchmark.Result result = tool.run(server, 1, requests, test);
            sampleMemory(server);
            if (RedisBenchmark.isLongEnough(requests, result, seconds)) {
                double cpuSeconds = server.cpuSeconds() - cpuBefore;
                record(name + ", requests/s", result.rate());
                record(name + ", p50 ms", result.p50Millis());
                record(name + ", p99 ms", result.p99Millis());
                record(name + ", CPU us/request", cpuSeconds * 1e6 / requests);
                return;
            }
            requests = tool.nextRequests(1, requests, result, seconds);
        }
    }

    private void restartGracefully(Server server) throws IOException, InterruptedException {
        long began = System.nanoTime();
        server.stop();
        record("graceful stop, s", secondsSince(began));
        restart(server, "start to first GET after a graceful stop, s");
    }

    private void restartAfterKill(RedisBenchmark tool, Server server)
            throws IOException, InterruptedException {
        Sandbox.Child writer = tool.start(server, KILL_PIPELINE, overwrites());
        try {
            if (writer.process().waitFor(Duration.ofMillis((long) (writeSeconds * 1e3)))) {
                throw writer.failure("ended before the kill");
            }
            sampleMemory(server);
            server.kill();
        } finally {
            writer.kill();
        }
        restart(server, "start to first GET after kill -9, s");
    }

    private void restart(Server server, String metric) throws IOException, InterruptedException {
        long began = System.nanoTime();
        server.start();
        try (Connection connection = server.connect()) {
            verifyRandomValue(connection);
        }
        record(metric, secondsSince(began));
        verify(server);
    }

    private void verify(Server server) throws IOException {
        try (Connection connection = server.connect()) {
            connection.expect(Integer.toString(keys), "DBSIZE");
            for (int i = 0; i < samples; i++) {
                verifyRandomValue(connection);
            }
        }
        sampleMemory(server);
    }

    private void verifyRandomValue(Connection connection) throws IOException {
        int index = random.nextInt(keys);
        String key = RedisBenchmark.key(index);
        String value = connection.call("GET", key);
        String expected = dataset().value(index);
        if (!value.equals(expected) && !(overwritten && value.equals(replacement()))) {
            throw new IOException("GET " + key + " returned " + value + "; expected " + expected);
        }
    }

    private List<String> overwrites() {
        overwritten = true;
        return List.of("SET", "key:__rand_int__", replacement());
    }

    private String replacement() {
        return dataset().value(-1);
    }

    private Dataset dataset() {
        return new Dataset(valueBytes);
    }

    private void sampleMemory(Server server) throws IOException {
        anonymousBytesMax = Math.max(anonymousBytesMax, server.anonymousBytes());
    }

    private void record(String metric, double value) {
        results.computeIfAbsent(metric, _ -> new ArrayList<>()).add(value);
        keep(metric, value);
        progress(metric + ": " + Figures.number(value));
    }

    private void report(Markdown page) {
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "%,d keys with values of %,d bytes within %,d MiB; clients: %d.",
                        keys,
                        valueBytes,
                        memoryLimit,
                        clients));
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("metric", "median (range)"));
        results.forEach((metric, values) ->
                rows.add(List.of(metric, Figures.spread(Samples.median(values), values))));
        page.table(rows);
    }
}
