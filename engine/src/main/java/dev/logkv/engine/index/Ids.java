package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.KeyCodec;
import dev.logkv.Range;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The generated ids of a bucket. Each is written to the log before it is returned, so no record
 * outlives a crash without its id. Thread-safe.
 */
final class Ids {

    private static final long UNKNOWN = -1;

    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by the lock. */
    private long last = UNKNOWN;

    /**
     * Takes the next id.
     *
     * @param areKeys whether the bucket's keys are longs, which the ids then skip
     */
    long next(BucketIndexes bucket, boolean areKeys, Durability durability) {
        Bucket records = bucket.writable();
        byte[] row = Rows.idKey(records.name());
        lock.lock();
        try {
            boolean isFirst = last == UNKNOWN;
            if (isFirst) {
                byte[] stored = bucket.types().get(row);
                last = stored == null ? 0 : Codec.ofLong().decode(stored);
            }
            if (areKeys && (isFirst || records.get(KeyCodec.ofLong().encode(last + 1)) != null)) {
                try (Cursor greatest = records.scan(Range.all().reversed())) {
                    if (greatest.next()) {
                        last = Math.max(last, KeyCodec.ofLong().decode(greatest.key()));
                    }
                }
            }
            last = Math.incrementExact(last);
            byte[] value = Codec.ofLong().encode(last);
            bucket.host().write(batch -> batch.put(bucket.types(), row, value), durability);
            return last;
        } finally {
            lock.unlock();
        }
    }
}
