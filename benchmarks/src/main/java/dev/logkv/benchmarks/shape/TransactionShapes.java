package dev.logkv.benchmarks.shape;

import static dev.logkv.benchmarks.shape.Entries.PREFIX;
import static dev.logkv.benchmarks.shape.Entries.VALUE;
import static dev.logkv.benchmarks.shape.Entries.expect;
import static dev.logkv.benchmarks.shape.Entries.expectKey;
import static dev.logkv.benchmarks.shape.Entries.key;
import static dev.logkv.benchmarks.shape.Entries.scatter;

import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.Transaction;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Shapes whose steps are all in one transaction, which the last step commits. */
final class TransactionShapes {

    private TransactionShapes() {}

    /** Puts a random key and seeks to it. */
    static IntConsumer putThenSeek(Fixture store) {
        Transaction transaction = store.begin();
        return committing(
                store,
                transaction,
                step -> {
                    long prefix = scatter(step);
                    transaction.put(key(prefix, 1), VALUE);
                    expectKey(first(transaction, Range.from(key(prefix, 0))), prefix, 1);
                });
    }

    /** Deletes a random prefix, puts a key under it, and gets the key of an earlier step. */
    static IntConsumer replaceRanges(Fixture store) {
        Transaction transaction = store.begin();
        return committing(
                store,
                transaction,
                step -> {
                    long prefix = scatter(step);
                    transaction.deleteRange(Range.of(key(prefix, 0), key(prefix + 1, 0)));
                    transaction.put(key(prefix, 1), VALUE);
                    expect(transaction.get(key(scatter(step / 2), 1)), VALUE);
                });
    }

    /**
     * Reads and deletes the first entry of a flushed backlog, so each scan starts at the
     * transaction's own deletions. From https://github.com/h2database/h2database/issues/435, where
     * a transaction that deletes row after row spends its time opening iterators.
     */
    static IntConsumer drain(Fixture store) {
        QueueShapes.flushBacklog(store);
        Transaction transaction = store.begin();
        return committing(
                store,
                transaction,
                step ->
                        transaction.delete(
                                expectKey(first(transaction, Range.all()), PREFIX, step)));
    }

    private static IntConsumer committing(
            Fixture store, Transaction transaction, IntConsumer work) {
        return step -> {
            work.accept(step);
            if (step == store.steps() - 1) {
                transaction.commit();
            }
        };
    }

    private static byte @Nullable [] first(Transaction transaction, Range range) {
        try (Cursor cursor = transaction.scan(range.limit(1))) {
            return cursor.next() ? cursor.key() : null;
        }
    }
}
