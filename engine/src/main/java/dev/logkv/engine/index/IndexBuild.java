package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.index.Layout.Live;
import dev.logkv.engine.index.Rows.IndexRow;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a bucket's records that fills some of its indexes online. Each step is a
 * transaction that indexes the next records and saves its position, so a concurrent write either
 * precedes the step or makes it run again. Writers already maintain these indexes for all records.
 * The pass therefore ends at the key that was the last one at its start. Not thread-safe.
 */
final class IndexBuild {

    /** The limits of a step. A longer one saves nothing, and conflicts with more writes. */
    private static final int RECORDS_MAX = 512;

    private static final long BYTES_MAX = 1 << 20;

    /** How often a step may fail in a row, each time after all attempts of its transaction. */
    private static final int FAILURES_MAX = 16;

    private final BucketIndexes bucket;
    private final List<Live> indexes;

    /** The number of records in a step. It doubles after a commit, and halves at each attempt. */
    private int stepRecords = RECORDS_MAX;

    /** The number of records that the last attempt has indexed. */
    private int indexed;

    IndexBuild(BucketIndexes bucket, List<Live> indexes) {
        this.bucket = bucket;
        this.indexes = indexes;
    }

    /** Indexes the records from a key on. */
    void run(byte[] start, ProgressListener progress) {
        Bucket records = bucket.records();
        Entry last = records.last();
        byte[] end = last == null ? start : Arrays.copyOf(last.key(), last.key().length + 1);
        long done = records.estimateCount(Range.to(start));
        long total = done + records.estimateCount(Range.from(start));
        progress.progress(done, total);
        byte[] next = commitStep(Range.of(start, end));
        while (next != null) {
            done += indexed;
            progress.progress(done, Math.max(total, done + 1));
            next = commitStep(Range.of(next, end));
        }
        bucket.built(indexes);
        progress.progress(done + indexed, done + indexed);
    }

    private byte @Nullable [] commitStep(Range rest) {
        stepRecords = Math.min(4 * stepRecords, 2 * RECORDS_MAX);
        for (int failures = 1; ; failures++) {
            try {
                return bucket.host().db().transact(step(rest), Durability.BUFFERED);
            } catch (LogKVException.Conflict e) {
                if (failures == FAILURES_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Returns a step, whose result is the key at which the next one starts, or null. */
    private Transaction.Body<byte @Nullable [], RuntimeException> step(Range rest) {
        return transaction -> {
            stepRecords = Math.max(1, stepRecords / 2);
            var upkeep = new Upkeep(bucket, indexes, transaction);
            byte[] next = null;
            long bytes = 0;
            indexed = 0;
            try (Cursor cursor = transaction.scan(bucket.records(), rest)) {
                while (next == null && cursor.next()) {
                    byte[] key = cursor.key();
                    bytes += upkeep.index(key, cursor.value(), cursor.expiry());
                    if (++indexed == stepRecords || bytes >= BYTES_MAX) {
                        next = Arrays.copyOf(key, key.length + 1);
                    }
                }
            }
            for (Live live : indexes) {
                byte[] rowKey = bucket.rowKey(live.name());
                // The stored row, because a racing write may have revoked its token.
                byte[] stored = requireNonNull(transaction.get(bucket.types(), rowKey));
                IndexRow row = Rows.INDEXES.decode(stored).withNext(next);
                transaction.put(bucket.types(), rowKey, Rows.INDEXES.encode(row));
            }
            return next;
        };
    }
}
