package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Transaction;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a bucket's records, which builds indexes or migrates the records. Each step is a
 * transaction that handles the next records and saves its position, so a concurrent write either
 * precedes the step or makes it run again. Concurrent writers index their own records during a
 * build, and are refused during a migration. The pass can therefore stop at the greatest key that
 * existed when it began. Not thread-safe.
 */
final class Steps {

    /**
     * The work of a pass. Any entry that it writes for a record must have that record's expiry
     * time.
     */
    interface Work {

        /** Starts an attempt of a step. The previous attempt may not have committed. */
        default void begin() {}

        /** Handles a record, and returns the size of its writes in bytes. */
        long visit(Transaction transaction, Entry record);

        /** Saves the key at which the next step starts, which is null after the last step. */
        void save(Transaction transaction, byte @Nullable [] next);
    }

    /**
     * The maximum number of records in a step. Larger steps are no faster, and conflict with more
     * writes.
     */
    static final int RECORDS_MAX = 512;

    private static final long BYTES_MAX = 1 << 20;

    /**
     * The number of consecutive failures after which a step gives up. A failure is a transaction
     * that has used up its own retries on conflicts.
     */
    private static final int FAILURES_MAX = 16;

    private final Host host;
    private final Bucket records;

    /** The key at which the pass ends, exclusive. */
    private final byte[] end;

    /** The key at which the next step starts, or null after the last step. */
    private byte @Nullable [] position;

    private long visitedInAll;

    /** The number of records in a step. It doubles after a commit, and halves at each retry. */
    private int stepRecords = RECORDS_MAX;

    /** The number of records that the last attempt has visited. */
    private int visited;

    Steps(StoredBucket bucket, byte[] start) {
        this.host = bucket.host();
        this.records = bucket.records();
        this.position = start;
        Entry last = bucket.writable().last();
        this.end = last == null ? start : Arrays.copyOf(last.key(), last.key().length + 1);
    }

    boolean isDone() {
        return position == null;
    }

    /** Returns the number of records that the completed steps have visited. */
    long visited() {
        return visitedInAll;
    }

    /** Runs and commits the next step. */
    void step(Work work) {
        Range rest = Range.of(requireNonNull(position), end);
        stepRecords = Math.min(4 * stepRecords, 2 * RECORDS_MAX);
        Transaction.Body<byte @Nullable [], RuntimeException> body =
                transaction ->
                        host.<byte @Nullable []>ignoringExpiry(
                                transaction, () -> attempt(work, transaction, rest));
        for (int failures = 1; ; failures++) {
            try {
                position = host.db().transact(body, Durability.BUFFERED);
                visitedInAll += visited;
                return;
            } catch (LogKVException.Conflict e) {
                if (failures == FAILURES_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * Runs one attempt of a step. Returns the key at which the next step starts, or null if no
     * records remain.
     */
    private byte @Nullable [] attempt(Work work, Transaction transaction, Range rest) {
        host.enterPass();
        work.begin();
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
