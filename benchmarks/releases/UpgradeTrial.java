import module java.base;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;

/**
 * A service with default options, whose store of 3 GB the earlier release has written. It serves
 * requests at a fixed rate, while the later release may rewrite the tables.
 */
public final class UpgradeTrial {
    private static final int ORDERS = 6_000_000;
    private static final int ORDER_BYTES = 500;
    private static final int REQUESTS_PER_MILLI = 10;
    private static final int PERIOD_MILLIS = 25_000;

    /** The orders that have been replaced. */
    private static final BitSet CHANGED = new BitSet();

    private static long peakBytes;

    public static void main(String[] arguments) throws IOException {
        Path store = Path.of(arguments[0], "orders");
        long began = System.nanoTime();
        try (LogKV db = LogKV.open(store)) {
            if (arguments[1].equals("prepare")) {
                db.load(
                        load ->
                                IntStream.range(0, ORDERS)
                                        .forEach(i -> load.put(Trials.key(i), order(i))));
                return;
            }
            Trials.report("open, ms", (System.nanoTime() - began) / 1e6);
            var random = new SplittableRandom(1);
            serve("first 25 s", db, store, random);
            serve("next 25 s", db, store, random);
            Trials.report("peak size, MB", peakBytes / 1e6);
            Trials.report("size after 50 s, MB", bytes(store) / 1e6);
            verify(db);
        }
    }

    /** A request gets an order, and every tenth replaces it. Latencies count from the due time. */
    private static void serve(String period, LogKV db, Path store, SplittableRandom random) {
        long[] latencies = new long[PERIOD_MILLIS];
        long cpu = Trials.processNanos();
        long began = System.nanoTime();
        for (int milli = 0; milli < PERIOD_MILLIS; milli++) {
            long due = began + milli * 1_000_000L;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            for (int request = 0; request < REQUESTS_PER_MILLI; request++) {
                int id = random.nextInt(ORDERS);
                Trials.check(Arrays.equals(db.get(Trials.key(id)), order(id)), "wrong order");
                if (request == 0) {
                    CHANGED.flip(id);
                    db.put(Trials.key(id), order(id));
                }
            }
            latencies[milli] = System.nanoTime() - due;
            if (milli % 500 == 0) {
                peakBytes = Math.max(peakBytes, bytes(store));
            }
        }
        Arrays.sort(latencies);
        Trials.report(period + ": CPU s", (Trials.processNanos() - cpu) / 1e9);
        Trials.report(period + ": ten requests, median ms", latencies[PERIOD_MILLIS / 2] / 1e6);
        Trials.report(period + ": p99 ms", latencies[PERIOD_MILLIS * 99 / 100] / 1e6);
        Trials.report(period + ": maximum ms", latencies[PERIOD_MILLIS - 1] / 1e6);
    }

    private static void verify(LogKV db) {
        int id = 0;
        try (Cursor cursor = db.scan(Range.all())) {
            for (; cursor.next(); id++) {
                Trials.check(Arrays.equals(cursor.key(), Trials.key(id)), "wrong key");
                Trials.check(Arrays.equals(cursor.value(), order(id)), "wrong order");
            }
        }
        Trials.check(id == ORDERS, "orders are missing");
    }

    private static byte[] order(int id) {
        return Trials.text(CHANGED.get(id) ? ~id : id, ORDER_BYTES);
    }

    private static long bytes(Path store) {
        return Stream.of(store.toFile().listFiles()).mapToLong(File::length).sum();
    }
}
