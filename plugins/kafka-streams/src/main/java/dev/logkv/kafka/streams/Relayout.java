package dev.logkv.kafka.streams;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Range;
import java.util.function.UnaryOperator;
import org.apache.kafka.streams.errors.ProcessorStateException;

/**
 * Migrates a state store to another {@link Layout} or to the current format version.
 *
 * <p>The entries are copied into a new bucket, which replaces the old one once it is complete and
 * durable. A crash before that leaves the old bucket in use, and the copy as garbage.
 */
final class Relayout {

    private static final int BATCH_BYTES = 1 << 18;

    private Relayout() {}

    /**
     * Returns a bucket with the store's entries in the given layout and the current format version:
     * either {@code bucket} or a copy that has replaced it.
     *
     * @throws ProcessorStateException if the entries cannot be converted, because the store was of
     *     another kind or its values would lose timestamps or headers
     */
    static Bucket migrate(
            SharedStore shared, TaskDirectory task, String store, Bucket bucket, Layout layout) {
        CommitRecord old = shared.committed(bucket, layout);
        if (old.layout().equals(layout) && (old.isCurrent() || !hasLongKey(bucket))) {
            if (!old.isCurrent()) {
                shared.commit(bucket, old.withLayout(layout));
            }
            return bucket;
        }
        Bucket copy = shared.use(task.newBucket(store));
        copy(shared, store, bucket, copy, old, layout);
        shared.commit(copy, old.withLayout(layout));
        shared.store().sync();
        task.assign(store, copy.name());
        // Make the switch to the copy durable before the old bucket can be dropped.
        task.sync();
        shared.leave(bucket.name());
        return copy;
    }

    /** Whether a bucket of version 1 has a key that would now be read as an encoded long key. */
    private static boolean hasLongKey(Bucket bucket) {
        try (Cursor cursor = bucket.scan(Range.all())) {
            while (cursor.next()) {
                if (LongKeys.isLong(cursor.key())) {
                    return true;
                }
            }
            return false;
        }
    }

    private static void copy(
            SharedStore shared,
            String store,
            Bucket from,
            Bucket to,
            CommitRecord old,
            Layout next) {
        UnaryOperator<byte[]> keys = next.keysFrom(old.layout());
        UnaryOperator<byte[]> values = next.valuesFrom(old.layout());
        if (keys == null || values == null) {
            throw new ProcessorStateException(
                    "State store "
                            + store
                            + " was written as "
                            + old.layout()
                            + " and cannot be opened as "
                            + next
                            + ". Delete the directory of the task, and it will be restored from its"
                            + " changelog");
        }
        TimedKeys timed = next.keys();
        TimeIndex index = timed != null && next.hasTimeIndex() ? new TimeIndex(timed) : null;
        try (Cursor cursor = from.scan(timed == null ? Range.all() : TimedKeys.from(0))) {
            boolean[] hasEntry = {cursor.next()};
            while (hasEntry[0]) {
                shared.store()
                        .write(batch -> {
                            long bytes = 0;
                            while (hasEntry[0] && bytes < BATCH_BYTES) {
                                byte[] key = cursor.key();
                                byte[] value = cursor.value();
                                bytes += key.length + value.length;
                                if (old.isCurrent() && LongKeys.isLong(key)) {
                                    key = LongKeys.keyOf(key, value);
                                    value = LongKeys.valueOf(value);
                                }
                                key = keys.apply(key);
                                LongKeys.put(batch, to, key, values.apply(value));
                                if (index != null) {
                                    LongKeys.put(batch, to, index.indexKey(key), TimeIndex.VALUE);
                                }
                                hasEntry[0] = cursor.next();
                            }
                        });
            }
        }
    }
}
