package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.VALUE;
import static dev.logkv.benchmarks.shape.Entries.expect;
import static dev.logkv.benchmarks.shape.Entries.expectKey;
import static dev.logkv.benchmarks.shape.Entries.key;
import static dev.logkv.benchmarks.shape.Entries.scatter;

import java.util.function.IntConsumer;

/** The benchmarked access patterns ({@link Shape}) that delete a key range in every step. */
final class RangeDeletionShapes {

    /** For how many steps a prefix or an entry of the window is kept. */
    private static final int LIFETIME = 100;

    private static final int DOCUMENTS = 20;
    private static final int FIELDS = 3;

    private RangeDeletionShapes() {}

    /** Puts two keys under a new random prefix, deletes an old prefix, and gets a new key. */
    static IntConsumer dropPrefixGet(Fixture store) {
        return step -> {
            store.put(scatter(step), 2);
            long prefix = replacePrefix(store, step);
            expect(store.engine().get(key(prefix, 1)), VALUE);
        };
    }

    /** Puts a key under a new random prefix, deletes an old prefix, and scans the new one. */
    static IntConsumer dropPrefixScan(Fixture store) {
        return step -> {
            long prefix = replacePrefix(store, step);
            expectKey(store.first(prefix), prefix, 1);
        };
    }

    /** Like {@link #dropPrefixScan}, but the scan's range extends to the end of the keys. */
    static IntConsumer dropPrefixCeiling(Fixture store) {
        return step -> {
            long prefix = replacePrefix(store, step);
            byte[] end = key(Long.MAX_VALUE, 0);
            expectKey(store.engine().readRange(key(prefix, 0), end, false, 1), prefix, 1);
        };
    }

    private static long replacePrefix(Fixture store, int step) {
        long prefix = scatter(step);
        store.put(prefix, 1);
        if (step >= LIFETIME) {
            store.deletePrefix(scatter(step - LIFETIME));
        }
        return prefix;
    }

    /** Appends to a time series, deletes everything before a window, and reads the oldest entry. */
    static IntConsumer trimWindow(Fixture store) {
        return step -> {
            store.put(PREFIX, step);
            if (step > LIFETIME) {
                store.engine().deleteRange(key(PREFIX, 0), key(PREFIX, step - LIFETIME));
                expectKey(store.first(PREFIX), PREFIX, step - LIFETIME);
            }
        };
    }

    /** Deletes all fields of one of a few documents, writes them again, and reads them. */
    static IntConsumer replaceDocument(Fixture store) {
        return step -> {
            int document = step % DOCUMENTS;
            store.deletePrefix(document);
            store.fill(document, FIELDS);
            expectKey(store.read(document, false, 10), document, FIELDS - 1);
        };
    }
}
