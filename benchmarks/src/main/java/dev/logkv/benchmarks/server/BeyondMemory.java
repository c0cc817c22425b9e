package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Samples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Option;

/**
 * Measures LogKV beside Kvrocks with more data than memory. Each has its own memory limit, which
 * includes the page cache. They take turns, and the other is suspended meanwhile.
 */
final class BeyondMemory extends ServerPart {

    private static final int CLIENTS = 50;
    private static final int PIPELINE = 64;
    private static final int SAMPLES = 500;
    private static final int HOT_KEY = 7;

    @Option(names = "--servers", paramLabel = "NAMES", description = "logkv, kvrocks or both.")
    private String servers = "logkv,kvrocks";

    @Option(names = "--data", paramLabel = "NAMES", description = "The data sets.")
    private String dataSets = "strings,hashes,large,lz4,zstd";

    @Option(names = "--memory-limit", paramLabel = "MIB", description = "Memory, with page cache.")
    private int memoryLimit = 512;

    @Option(names = "--times", paramLabel = "N", description = "Values divided by memory.")
    private int times = 3;

    @Option(names = "--rounds", paramLabel = "N", description = "Turns of each server in a test.")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of a turn.")
    private double seconds = 4;

    @Option(
            names = "--rest",
            paramLabel = "SECONDS",
            description = "Longest wait for compaction after the load.")
    private int restSeconds = 90;

    private final Map<String, Map<ServerKind, List<Double>>> results = new LinkedHashMap<>();

    @Override
    public void validate() {
        requireRange("--memory-limit", memoryLimit, 256, 65_536);
        requireRange("--times", times, 1, 100);
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--seconds", seconds, 0.1, 3_600);
        requireRange("--rest", restSeconds, 0, 86_400);
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        List<ColdData> chosen = Names.select("data set", dataSets, List.of(ColdData.values()));
        List<ServerKind> kinds =
                available(
                        sandbox,
                        Names.select(
                                "server", servers, List.of(ServerKind.LOGKV, ServerKind.KVROCKS)));
        try {
            for (ColdData data : chosen) {
                measure(sandbox, kinds, data);
            }
        } finally {
            report(page, kinds);
        }
    }

    private void measure(Sandbox sandbox, List<ServerKind> kinds, ColdData data)
            throws IOException, InterruptedException {
        int range = data.range(((long) times * memoryLimit) << 20);
        String name = Names.of(data);
        List<Server> loaded = new ArrayList<>();
        for (ServerKind kind : kinds) {
            Server server = server(sandbox, kind, false, sandbox.limitMemory(memoryLimit).prefix());
            server.start(argumentsFor(kind, data));
            long began = System.nanoTime();
            double cpuSeconds = server.cpuSeconds();
            try (Connection connection = server.connect()) {
                data.load(connection, range);
                record(name + ": load, keys/s", kind, data.count(range) / secondsSince(began));
                rest(server, restSeconds);
                record(
                        name + ": load and compaction, CPU s",
                        kind,
                        server.cpuSeconds() - cpuSeconds);
                record(name + ": disk MB", kind, server.diskBytes() / 1e6);
                verify(connection, data, range);
            }
            server.suspend();
            loaded.add(server);
        }
        RedisBenchmark many = redisBenchmark(sandbox, CLIENTS, range);
        String[] hot = data.read(HOT_KEY, range);
        test(name + ": read", loaded, many, 1, data.randomRead(), hot);
        if (data == ColdData.STRINGS) {
            RedisBenchmark one = new RedisBenchmark(sandbox, many.program(), 1, range);
            test(name + ": read, one pipeline", loaded, one, PIPELINE, data.randomRead(), hot);
            List<String> set = List.of("SET", "key:__rand_int__", data.value(-1));
            test(name + ": SET of existing keys", loaded, many, 1, set, hot);
        }
        loaded.forEach(Server::kill);
    }

    private String[] argumentsFor(ServerKind kind, ColdData data) {
        if (kind == ServerKind.LOGKV) {
            return data.isCompressed()
                    ? new String[] {"--compression", Names.of(data)}
                    : new String[0];
        }
        // Kvrocks would keep its flushed log for replicas, and that would count as its disk space.
        return String.format(
                        Locale.ROOT,
                        "--workers 16 --rocksdb.wal_ttl_seconds 0 --rocksdb.wal_size_limit_mb 0"
                                + " --rocksdb.block_cache_size %d --rocksdb.write_buffer_size %d"
                                + " --rocksdb.block_size %d --rocksdb.compression %s",
                        memoryLimit / 4,
                        memoryLimit / 16,
                        data == ColdData.ZSTD ? 16_384 : 4_096, // its default, for smaller files
                        data.isCompressed() ? Names.of(data) : "no")
                .split(" ", -1);
    }

    private static void verify(Connection connection, ColdData data, int range) throws IOException {
        var random = new SplittableRandom(1);
        for (int i = 0; i < SAMPLES; i++) {
            int index = random.nextInt(data.count(range));
            connection.expect(data.value(index), data.read(index, range));
        }
    }

    /** The first turn of each server warms it up, and finds the number of requests. */
    private void test(
            String name,
            List<Server> loaded,
            RedisBenchmark tool,
            int pipeline,
            List<String> command,
            String[] hot)
            throws IOException, InterruptedException {
        Map<ServerKind, Integer> counts = new EnumMap<>(ServerKind.class);
        for (int round = 0; round <= rounds; round++) {
            for (Server server : round % 2 == 0 ? loaded : loaded.reversed()) {
                server.resume();
                int count = counts.getOrDefault(server.kind(), 0);
                if (round == 0) {
                    counts.put(server.kind(), warmUp(server, tool, pipeline, command));
                } else {
                    double cpu = server.cpuSeconds();
                    var isDone = new AtomicBoolean();
                    var latency = CompletableFuture.supplyAsync(() -> probe(server, hot, isDone));
                    try {
                        double rate = tool.run(server, pipeline, count, command).rate();
                        record(name + ", requests/s", server.kind(), rate);
                    } finally {
                        isDone.set(true);
                    }
                    cpu = server.cpuSeconds() - cpu;
                    record(name + ", CPU us/request", server.kind(), cpu * 1e6 / count);
                    record(
                            name + ", hot key's p50, ms",
                            server.kind(),
                            Samples.median(latency.join()));
                }
                server.suspend();
            }
        }
    }

    private int warmUp(Server server, RedisBenchmark tool, int pipeline, List<String> command)
            throws IOException, InterruptedException {
        int count = tool.firstRequests(pipeline);
        for (long began = System.nanoTime(); secondsSince(began) < 2 * seconds; ) {
            RedisBenchmark.Result result = tool.run(server, pipeline, count, command);
            count = tool.nextRequests(pipeline, count, result, seconds);
        }
        return count;
    }

    private void record(String metric, ServerKind kind, double value) {
        results.computeIfAbsent(metric, _ -> new EnumMap<>(ServerKind.class))
                .computeIfAbsent(kind, _ -> new ArrayList<>())
                .add(value);
        keep(kind.title() + ", " + metric, value);
        progress(kind.title() + ", " + metric + ": " + Figures.number(value));
    }

    private void report(Markdown page, List<ServerKind> kinds) {
        page.paragraph(
                String.format(
                        Locale.ROOT,
                        "Values of %d times the limit of %,d MiB. Medians and ranges.",
                        times,
                        memoryLimit));
        List<List<String>> rows = new ArrayList<>();
        List<String> head = new ArrayList<>(List.of("metric"));
        kinds.forEach(kind -> head.add(kind.title()));
        rows.add(head);
        results.forEach((metric, byKind) -> {
            List<String> row = new ArrayList<>(List.of(metric));
            for (ServerKind kind : kinds) {
                List<Double> values = byKind.get(kind);
                row.add(values == null ? "" : Figures.spread(Samples.median(values), values));
            }
            rows.add(row);
        });
        page.table(rows);
    }
}
