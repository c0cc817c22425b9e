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
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Fills a store with a data set, and reads and measures it when its background work has ended. Its
 * cache can hold all of the data. Then it fills and compacts a new store: the first fill is so
 * short that it mostly measures the JIT compiler. Results are checked by their CRC-32C, which costs
 * fewer cache misses than a comparison with the original.
 */
final class DataSetRun extends Family {

    /** RocksDB's block cache, and LogKV's whole memory budget, of which this is the default. */
    private static final long CACHE_BYTES = 256L << 20;

    /** About the size of a trade's key and JSON. */
    private static final int TRADE_BYTES = 170;

    private static final int SHORT_SCAN = 10;

    private final DataSet data;

    /** A key to read, its position in the order of the keys, and the checksum of its entry. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and engines take arrays
    private record Probe(byte[] key, int rank, int checksum) {}

    DataSetRun(DataSet data) {
        this(data.name().toLowerCase(Locale.ROOT), data);
    }

    private DataSetRun(String name, DataSet data) {
        super(
                name,
                Stream.of("-fill", "-get", "-seek+10", "-scan", "-space", "-fill-again", "-compact")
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
        List<Row> sorted =
                rows.stream()
                        .sorted(Comparator.comparing(Row::key, Arrays::compareUnsigned))
                        .toList();
        int[] checksums =
                sorted.stream().mapToInt(row -> checksum(row.key(), row.value())).toArray();
        List<Probe> warmUp = probes(sorted, plan.operations(), plan.seed());
        List<Probe> measured = probes(sorted, plan.operations(), plan.seed() + 1);
        try (Engine engine = open(session, rows)) {
            session.fill(name() + "-fill", (_, meter) -> fill(engine, rows, meter));
            session.compactIfPlanned(engine);
            engine.settle();
            scan(engine, checksums, Meter.unlimited());
            session.warmUp(name() + "-get", 1, (_, meter) -> get(engine, warmUp, meter));
            session.measure(name() + "-get", 1, (_, meter) -> get(engine, measured, meter));
            String seeks = name() + "-seek+10";
            session.warmUp(seeks, 1, (_, meter) -> seek(engine, warmUp, checksums, meter));
            session.measure(seeks, 1, (_, meter) -> seek(engine, measured, checksums, meter));
            // A small data set is scanned repeatedly, or one pause would decide the result.
            int passes = Math.ceilDiv(plan.entries(), rows.size());
            session.measureWarm(
                    name() + "-scan",
                    1,
                    (_, meter) ->
                            IntStream.range(0, passes)
                                    .forEach(_ -> scan(engine, checksums, meter)));
            // RocksDB would otherwise keep its latest writes in an uncompressed log.
            engine.flush();
        }
        session.report(name() + "-space", space(session, rows));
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
        var figures = new HashMap<>(space(session, rows));
        figures.put("seconds", compactSeconds);
        session.report(name() + "-compact", figures);
    }

    /** Returns the size of the closed store. */
    private static Map<String, Double> space(Session session, List<Row> rows) {
        double raw = rows.stream().mapToLong(row -> row.key().length + row.value().length).sum();
        double files = Disk.usedBytes(session.directory());
        return Map.of("files MB", files / 1e6, "files / raw", files / raw);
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
    private static List<Probe> probes(List<Row> sorted, int count, long seed) {
        return IntStream.range(0, count)
                .map(i -> (int) Mix.below(sorted.size(), seed, i))
                .mapToObj(rank -> {
                    Row row = sorted.get(rank);
                    return new Probe(row.key().clone(), rank, checksum(row.key(), row.value()));
                })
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

    /** Reads a few entries from each key on. */
    private static void seek(Engine engine, List<Probe> probes, int[] checksums, Meter meter) {
        for (Probe probe : probes) {
            int end = Math.min(probe.rank() + SHORT_SCAN, checksums.length);
            try (EntryCursor cursor = engine.scan(probe.key(), false)) {
                for (int rank = probe.rank(); rank < end; rank++) {
                    if (!cursor.next()
                            || checksum(cursor.key(), cursor.value()) != checksums[rank]) {
                        throw wrong("a short scan", probe.key());
                    }
                }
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
