package dev.logkv.benchmarks.index;

import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import dev.logkv.benchmarks.index.Table.Trade;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * A measured JVM. For each workload it prints a line with the name, the number of operations, the
 * elapsed and the CPU time in nanoseconds, and a checksum of what was read.
 */
public final class IndexRun {

    static final String BUILD = "build";

    private static final int RECORDS_PER_PRICE = 10;
    private static final int RECORDS_PER_BATCH = 1000;

    /** A cold measurement has this many times fewer steps than a warm one. */
    private static final int COLD_SHARE = 50;

    /** Enough for the JIT compiler, and for the compaction that follows the writes. */
    private static final int WARM_UP_TIMES = 3;

    private static final List<String> SYMBOLS = List.of("btc-usdt", "eth-usdt", "xrp-eth");

    /** Odd, so that the multiples of different numbers differ. */
    private static final long SCATTER = 0x9e3779b97f4a7c15L;

    /** One operation, which returns a checksum of what it has read. */
    private interface Step {
        long run(int number) throws SQLException;
    }

    private final int records;
    private final SplittableRandom random = new SplittableRandom(1);

    private IndexRun(int records) {
        this.records = records;
    }

    /** Takes a table's name or {@value #BUILD}, an empty directory, and the number of records. */
    public static void main(String[] args) throws Exception {
        var run = new IndexRun(Integer.parseInt(args[2]));
        Path directory = Path.of(args[1]);
        if (args[0].equals(BUILD)) {
            run.build(directory);
            return;
        }
        try (Table table = open(args[0], Files.createDirectory(directory.resolve("single")))) {
            run.single(table);
        }
        try (Table table = open(args[0], Files.createDirectory(directory.resolve("batched")))) {
            run.batched(table);
        }
    }

    private static Table open(String name, Path directory) throws SQLException {
        return switch (name) {
            case "typed" -> new TypedTable(directory);
            case "manual" -> new ManualTable(directory);
            case "sqlite" -> new SqliteTable(directory);
            default -> throw new IllegalArgumentException("no table is named " + name);
        };
    }

    private void single(Table table) throws SQLException {
        measure(
                "insert",
                records,
                1,
                number -> {
                    table.insert(number, List.of(trade(number)));
                    return 0;
                });
        measure(
                "update",
                records,
                1,
                _ -> {
                    int number = random.nextInt(records);
                    table.update(number, trade(number));
                    return 0;
                });
        measure(
                "get-by-unique-index",
                2 * records,
                1,
                _ -> {
                    Trade trade = table.byReference(reference(random.nextInt(records)));
                    return trade == null ? -1 : trade.amount();
                });
        measureColdAndWarm(
                "query-by-index",
                records / 2,
                _ -> {
                    long sum = 0;
                    for (Trade trade : table.byPrice(price())) {
                        sum += trade.amount();
                    }
                    return sum;
                });
        measureColdAndWarm("count-10", records / 2, _ -> count(table, 1));
        measureColdAndWarm("count-10000", records / 200, _ -> count(table, 1000));
    }

    private long count(Table table, int prices) throws SQLException {
        long from = price();
        return table.count(from, from + prices);
    }

    /** Measures the first steps of a read, and after a warm-up all of them. */
    private static void measureColdAndWarm(String name, int steps, Step step) throws SQLException {
        measure(name + "-cold", Math.max(1, steps / COLD_SHARE), 1, step);
        for (int i = 0; i < WARM_UP_TIMES * steps; i++) {
            step.run(i);
        }
        measure(name + "-warm", steps, 1, step);
    }

    private void batched(Table table) throws SQLException {
        measure(
                "insert-in-thousands",
                records / RECORDS_PER_BATCH,
                RECORDS_PER_BATCH,
                batch -> {
                    long first = (long) batch * RECORDS_PER_BATCH;
                    LongStream numbers = LongStream.range(first, first + RECORDS_PER_BATCH);
                    table.insert(first, numbers.mapToObj(this::trade).toList());
                    return 0;
                });
    }

    private void build(Path directory) throws SQLException {
        try (LogKV db = LogKV.open(directory)) {
            db.bucket("trades", KeyCodec.ofLong(), Table.TRADES)
                    .load(
                            LongStream.range(0, records)
                                    .mapToObj(n -> new TypedEntry<>(n, trade(n))));
            List<Index<Trade, ?>> indexes = List.of(TypedTable.BY_REFERENCE, TypedTable.BY_PRICE);
            measure(
                    "build-two-indexes",
                    1,
                    records,
                    _ -> {
                        db.bucket("trades", KeyCodec.ofLong(), Table.TRADES, indexes);
                        return 0;
                    });
            TypedBucket<Long, Trade> trades =
                    db.bucket("trades", KeyCodec.ofLong(), Table.TRADES, indexes);
            measure(
                    "verify-two-indexes",
                    1,
                    records,
                    _ -> {
                        List<String> problems = trades.verifyIndexes();
                        if (!problems.isEmpty()) {
                            throw new IllegalStateException(problems.toString());
                        }
                        return 0;
                    });
        }
    }

    private Trade trade(long number) {
        return new Trade(
                reference(number),
                SYMBOLS.get((int) (number % SYMBOLS.size())),
                price(),
                random.nextInt(1_000_000),
                1_700_000_000_000L + number);
    }

    private static String reference(long number) {
        return Long.toHexString(number * SCATTER);
    }

    private long price() {
        return random.nextInt(records / RECORDS_PER_PRICE);
    }

    private static void measure(String name, int steps, int perStep, Step step)
            throws SQLException {
        long cpu = cpuNanos();
        long began = System.nanoTime();
        long checksum = 0;
        for (int i = 0; i < steps; i++) {
            checksum += step.run(i);
        }
        long nanos = System.nanoTime() - began;
        long operations = (long) steps * perStep;
        System.out.println(
                name + " " + operations + " " + nanos + " " + (cpuNanos() - cpu) + " " + checksum);
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
