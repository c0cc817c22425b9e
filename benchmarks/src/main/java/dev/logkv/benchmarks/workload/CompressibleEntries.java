package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EntryCursor;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.workload.TradeLayout.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Fills a store with trades, compacts and closes it, and measures its size. Then it opens the store
 * with a cache that can hold all of the data, for gets and a scan. Last, it fills a new store
 * again: the first fill is so short that it mostly measures the JIT compiler. Results are checked
 * by their CRC-32C, which costs fewer cache misses than a comparison with the original.
 */
final class CompressibleEntries extends Family {

    /** RocksDB's block cache, and LogKV's whole memory budget, of which this is the default. */
    private static final long CACHE_BYTES = 256L << 20;

    /** About the size of a trade's key and JSON. */
    private static final int TRADE_BYTES = 170;

    private final TradeLayout layout;

    /** A key to get, and the checksum of its value. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and engines take arrays
    private record Probe(byte[] key, int checksum) {}

    CompressibleEntries(TradeLayout layout) {
        this(layout.name().toLowerCase(Locale.ROOT), layout);
    }

    private CompressibleEntries(String name, TradeLayout layout) {
        super(
                name,
                Stream.of("-fill", "-compact", "-get", "-scan", "-fill-again")
                        .map(name::concat)
                        .toList(),
                Capability.COMPACT);
        this.layout = layout;
    }

    @Override
    public long dataBytes(Plan plan) {
        return (long) plan.entries() * TRADE_BYTES;
    }

    @Override
    public void run(Session session, int step) throws IOException {
        Plan plan = session.plan();
        String file = plan.standalone().trades();
        Trades trades = file.isEmpty() ? Trades.generate(plan.seed()) : Trades.read(Path.of(file));
        List<Row> rows = layout.rows(trades, plan.entries());
        build(session, rows);
        List<Probe> warmUp = probes(rows, plan.operations(), plan.seed());
        List<Probe> measured = probes(rows, plan.operations(), plan.seed() + 1);
        int[] checksums =
                rows.stream()
                        .sorted(Comparator.comparing(Row::key, Arrays::compareUnsigned))
                        .mapToInt(row -> checksum(row.key(), row.value()))
                        .toArray();
        try (Engine engine = open(session, rows)) {
            scan(engine, checksums, Meter.unlimited());
            session.warmUp(name() + "-get", 1, (_, meter) -> get(engine, warmUp, meter));
            session.measure(name() + "-get", 1, (_, meter) -> get(engine, measured, meter));
            session.measureWarm(name() + "-scan", 1, (_, meter) -> scan(engine, checksums, meter));
        }
        Trees.delete(session.directory());
        Files.createDirectories(session.directory());
        try (Engine engine = open(session, rows)) {
            session.fill(name() + "-fill-again", (_, meter) -> fill(engine, rows, meter));
        }
    }

    private static void fill(Engine engine, List<Row> rows, Meter meter) {
        for (Row row : rows) {
            engine.put(row.key(), row.value());
            meter.lap();
        }
    }

    private void build(Session session, List<Row> rows) throws IOException {
        double compactSeconds;
        try (Engine engine = open(session, rows)) {
            session.fill(name() + "-fill", (_, meter) -> fill(engine, rows, meter));
            long began = System.nanoTime();
            engine.compact();
            compactSeconds = Session.millisSince(began) / 1e3;
        }
        double raw = rows.stream().mapToLong(row -> row.key().length + row.value().length).sum();
        double files = 0;
        for (Path path : Trees.files(session.directory())) {
            files += Files.size(path);
        }
        session.report(
                name() + "-compact",
                Map.of(
                        "seconds",
                        compactSeconds,
                        "files MB",
                        files / 1e6,
                        "files / raw",
                        files / raw));
    }

    private static Engine open(Session session, List<Row> rows) {
        // The engine should not pay for the garbage of the preparation.
        System.gc();
        Row first = rows.getFirst();
        return session.open(
                new Scale(
                        rows.size(), first.key().length, first.value().length, CACHE_BYTES, false));
    }

    /** Copies random keys in advance, so that fetching the next is not a cache miss. */
    private static List<Probe> probes(List<Row> rows, int count, long seed) {
        return IntStream.range(0, count)
                .mapToObj(i -> rows.get((int) Mix.below(rows.size(), seed, i)))
                .map(row -> new Probe(row.key().clone(), checksum(row.key(), row.value())))
                .toList();
    }

    private static void get(Engine engine, List<Probe> probes, Meter meter) {
        for (Probe probe : probes) {
            byte[] value = engine.get(probe.key());
            if (value == null || checksum(probe.key(), value) != probe.checksum()) {
                throw wrong("a get", probe.key());
            }
            if (!meter.lap()) {
                return;
            }
        }
    }

    /** Scans the whole store, whatever the time limit, and checks every entry and the order. */
    static void scan(Engine engine, int[] checksums, Meter meter) {
        int count = 0;
        try (EntryCursor cursor = engine.scan(null, false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                if (count == checksums.length
                        || checksum(key, cursor.value()) != checksums[count]) {
                    throw wrong("a scan", key);
                }
                if (++count % Subject.SCAN_LAP == 0) {
                    meter.lap(Subject.SCAN_LAP);
                }
            }
        }
        meter.lap(count % Subject.SCAN_LAP);
        Subject.expect("entries of a scan", checksums.length, count);
    }

    static int checksum(byte[] key, byte[] value) {
        var crc = new CRC32C();
        crc.update(key);
        crc.update(value);
        return (int) crc.getValue();
    }

    private static IllegalStateException wrong(String read, byte[] key) {
        return new IllegalStateException(
                read + " has a wrong result at " + new String(key, StandardCharsets.UTF_8));
    }
}
