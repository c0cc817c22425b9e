package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.KeyCodec;
import dev.logkv.Range;
import org.jspecify.annotations.Nullable;

/**
 * The generated ids of a bucket. Each is written to the log before it is returned, so no record
 * outlives a crash without its id. Thread-safe.
 */
final class Ids {

    private static final long UNKNOWN = -1;

    private static final int AHEAD_MAX = 1023;

    // Guarded by this: the last id that was returned, and the last that was written.
    private long last = UNKNOWN;
    private long reserved;

    /** How many further ids the next transaction reserves. It grows, so a short run skips few. */
    private int ahead;

    /**
     * Takes the next id.
     *
     * @param areKeys whether the bucket's keys are longs, which the ids then skip
     * @param durability null in a transaction, whose commit makes the id durable. Those reserve
     *     several ids at once, because a write in their bodies would wait for the fsyncs of others
     */
    synchronized long next(BucketIndexes bucket, boolean areKeys, @Nullable Durability durability) {
        Bucket records = bucket.writable();
        byte[] row = Rows.idKey(records.name());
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
        if (durability != null || last > reserved) {
            long next = Math.max(reserved, durability == null ? last + ahead : last);
            bucket.host()
                    .write(
                            batch -> batch.put(bucket.types(), row, Codec.ofLong().encode(next)),
                            durability == null ? Durability.BUFFERED : durability);
            reserved = next;
            ahead = durability == null ? Math.min(2 * ahead + 1, AHEAD_MAX) : ahead;
        }
        return last;
    }
}
