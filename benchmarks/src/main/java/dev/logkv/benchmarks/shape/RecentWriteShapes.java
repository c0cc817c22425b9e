package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.VALUE;
import static dev.logkv.benchmarks.shape.Entries.expect;
import static dev.logkv.benchmarks.shape.Entries.expectKey;
import static dev.logkv.benchmarks.shape.Entries.key;
import static dev.logkv.benchmarks.shape.Entries.scatter;

import java.util.Iterator;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/** Short scans that alternate with puts, and no deletions. */
final class RecentWriteShapes {

    /** The length of the prefix that all keys of {@link #longPrefix} share. */
    static final int PREFIX_BYTES = 200;

    private static final int SYMBOLS = 1_000;
    private static final int TRADES_READ = 10;
    private static final int PRICES = 20;

    private RecentWriteShapes() {}

    /** Puts a random key, and seeks to an earlier one. */
    static IntConsumer putThenSeek(Fixture store) {
        return step -> {
            store.put(scatter(step), 1);
            long earlier = scatter(step / 2);
            expectKey(store.first(earlier), earlier, 1);
        };
    }

    /** Appends a trade to one of many symbols, and reads that symbol's last ten. */
    static IntConsumer lastTrades(Fixture store) {
        return step -> {
            int symbol = step % SYMBOLS;
            store.put(symbol, step);
            int oldest = Math.max(symbol, step - (TRADES_READ - 1) * SYMBOLS);
            expectKey(store.read(symbol, true, TRADES_READ), symbol, oldest);
        };
    }

    /** Overwrites one of a few prices, and reads all of them, in alternating directions. */
    static IntConsumer priceBoard(Fixture store) {
        return step -> {
            store.put(PREFIX, step % PRICES);
            boolean reversed = step % 2 == 0;
            int last = reversed ? 0 : Math.min(step, PRICES - 1);
            expectKey(store.read(PREFIX, reversed, PRICES), PREFIX, last);
        };
    }

    /** Puts a random key with a long common prefix, and reads three entries from there on. */
    static IntConsumer longPrefix(Fixture store) {
        byte[] end = new byte[Fixture.KEY_BYTES_MAX];
        end[PREFIX_BYTES - 1] = 1;
        long[] third = thirdFromEach(store.steps());
        return step -> {
            byte[] key = longKey(scatter(step));
            store.engine().put(key, VALUE);
            expect(store.engine().readRange(key, end, false, 3), longKey(third[step]));
        };
    }

    private static long[] thirdFromEach(int steps) {
        long[] third = new long[steps];
        var stored = new TreeSet<Long>();
        for (int step = 0; step < steps; step++) {
            stored.add(scatter(step));
            Iterator<Long> following = stored.tailSet(scatter(step)).iterator();
            for (int read = 0; read < 3 && following.hasNext(); read++) {
                third[step] = following.next();
            }
        }
        return third;
    }

    private static byte[] longKey(long number) {
        byte[] key = new byte[Fixture.KEY_BYTES_MAX];
        System.arraycopy(key(number, 0), 0, key, PREFIX_BYTES, Entries.KEY_BYTES);
        return key;
    }
}
