package dev.logkv.benchmarks.workload;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.EntryCursor;
import dev.logkv.benchmarks.engine.Scale;
import dev.logkv.benchmarks.workload.DataSet.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Fills a store with a data set, and compacts and closes it. Then it opens the store with a cache
 * that can hold all of the data, for gets and a scan. Last, it fills and compacts a new store, and
 * measures its size: the first fill is so short that it mostly measures the JIT compiler. Results
 * are checked by their CRC-32C, which costs fewer cache misses than a comparison with the original.
 */
final class DataSetRun extends Family {

    /** RocksDB's block cache, and LogKV's whole memory budget, of which this is the default. */
    private static final long CACHE_BYTES = 256L << 20;

    /** About the size of a trade's key and JSON. */
    private static final int TRADE_BYTES = 170;

    private final DataSet data;

    /** A key to get, and the checksum of its value. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and engines take arrays
    private record Probe(byte[] key, int checksum) {}

    DataSetRun(DataSet data) {
        this(data.name().toLowerCase(Locale.ROOT), data);
    }

    private DataSetRun(String name, DataSet data) {
        super(
                name,
                Stream.of("-fill", "-get", "-scan", "-fill-again", "-compact")
                        .map(name::concat)
                        .toList(),
                Capability.ORDER);
        this.data = data;
    }

    @Override
    public Set<Capability> uses() {
        return Set.of(Capability.ORDER, Capability.COMPACT);
    }

    @Override
    public long dataBytes(Plan plan) {
        return (long) plan.entries() * TRADE_BYTES;
    }

    @Override
    public void run(Session session, int step) throws IOException {
        Plan plan = session.plan();
        List<Row> rows = data.rows(plan);
        try (Engine engine = open(session, rows)) {
            session.fill(name() + "-fill", (_, meter) -> fill(engine, rows, meter));
            compact(session, engine);
        }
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
            // A small data set is scanned repeatedly, or one pause would decide the result.
            int passes = Math.ceilDiv(plan.entries(), rows.size());
            session.measureWarm(
                    name() + "-scan",
                    1,
                    (_, meter) ->
                            IntStream.range(0, passes)
                                    .forEach(_ -> scan(engine, checksums, meter)));
        }
        Trees.delete(session.directory());
        Files.createDirectories(session.directory());
        build(session, rows);
    }

    private static void fill(Engine engine, List<Row> rows, Meter meter) {
        for (Row row : rows) {
            engine.put(row.key(), row.value());
            meter.lap();
        }
    }

    private void build(Session session, List<Row> rows) {
        double compactSeconds;
        try (Engine engine = open(session, rows)) {
            session.fill(name() + "-fill-again", (_, meter) -> fill(engine, rows, meter));
            compactSeconds = compact(session, engine);
        }
        double raw = rows.stream().mapToLong(row -> row.key().length + row.value().length).sum();
        double files = Disk.usedBytes(session.directory());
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

    /** Compacts the store if the engine can, and returns the seconds that took. */
    private static double compact(Session session, Engine engine) {
        if (!session.can(Capability.COMPACT)) {
            return 0;
        }
        long began = System.nanoTime();
        engine.compact();
        return Session.millisSince(began) / 1e3;
    }

    private static Engine open(Session session, List<Row> rows) {
        // The engine should not pay for the garbage of the preparation.
        System.gc();
        int keyBytes = rows.stream().mapToInt(row -> row.key().length).max().orElseThrow();
        int valueBytes = rows.stream().mapToInt(row -> row.value().length).max().orElseThrow();
        return session.open(new Scale(rows.size(), keyBytes, valueBytes, CACHE_BYTES, false));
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
