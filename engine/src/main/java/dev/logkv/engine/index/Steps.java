package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Transaction;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a bucket's records, which builds indexes or migrates the records. Each step is a
 * transaction that handles the next records and saves its position, so a concurrent write either
 * precedes the step or makes it run again. Writers already do the work for their own records, or
 * are refused. The pass therefore ends at the key that was the last one at its start. Not
 * thread-safe.
 */
final class Steps {

    /** The work of a pass. What it writes for a record must expire with that record. */
    interface Work {

        /** Handles a record, and returns the size of its writes in bytes. */
        long visit(Transaction transaction, Entry record);

        /** Saves the key at which the next step starts, which is null after the last. */
        void save(Transaction transaction, byte @Nullable [] next);
    }

    /** The limits of a step. A longer one saves nothing, and conflicts with more writes. */
    static final int RECORDS_MAX = 512;

    private static final long BYTES_MAX = 1 << 20;

    /** How often a step may fail in a row, each time after all attempts of its transaction. */
    private static final int FAILURES_MAX = 16;

    private final Host host;
    private final Bucket records;
    private final Work work;

    /** The number of records in a step. It doubles after a commit, and halves at each attempt. */
    private int stepRecords = RECORDS_MAX;

    /** The number of records that the last attempt has visited. */
    private int visited;

    Steps(BucketIndexes bucket, Work work) {
        this.host = bucket.host();
        this.records = bucket.records();
        this.work = work;
    }

    /**
     * Visits the records from a key on.
     *
     * @param finish runs after the last step, before the listener learns of it
     */
    void run(byte[] start, ProgressListener progress, Runnable finish) {
        Entry last = records.last();
        byte[] end = last == null ? start : Arrays.copyOf(last.key(), last.key().length + 1);
        long done = records.estimateCount(Range.to(start));
        long total = done + records.estimateCount(Range.from(start));
        progress.progress(done, total);
        byte[] next = commitStep(Range.of(start, end));
        while (next != null) {
            done += visited;
            progress.progress(done, Math.max(total, done + 1));
            next = commitStep(Range.of(next, end));
        }
        finish.run();
        progress.progress(done + visited, done + visited);
    }

    private byte @Nullable [] commitStep(Range rest) {
        stepRecords = Math.min(4 * stepRecords, 2 * RECORDS_MAX);
        Transaction.Body<byte @Nullable [], RuntimeException> body =
                transaction ->
                        host.<byte @Nullable []>ignoringExpiry(
                                transaction, () -> step(transaction, rest));
        for (int failures = 1; ; failures++) {
            try {
                return host.db().transact(body, Durability.BUFFERED);
            } catch (LogKVException.Conflict e) {
                if (failures == FAILURES_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Runs a step, and returns the key at which the next one starts, or null. */
    private byte @Nullable [] step(Transaction transaction, Range rest) {
        stepRecords = Math.max(1, stepRecords / 2);
        byte[] next = null;
        long bytes = 0;
        visited = 0;
        try (Cursor cursor = transaction.scan(records, rest)) {
            while (next == null && cursor.next()) {
                byte[] key = cursor.key();
                bytes += work.visit(transaction, new Entry(key, cursor.value(), cursor.expiry()));
                if (++visited == stepRecords || bytes >= BYTES_MAX) {
                    next = Arrays.copyOf(key, key.length + 1);
                }
            }
        }
        work.save(transaction, next);
        return next;
    }
}
