package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a view reads: the store itself, a snapshot or a transaction. */
sealed interface Reads {

    byte @Nullable [] get(Bucket bucket, byte[] key);

    Cursor scan(Bucket bucket, Range range);

    default List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys) {
        var values = new ArrayList<byte @Nullable []>();
        keys.forEach(key -> values.add(get(bucket, key)));
        return values;
    }

    /** Returns the number of own writes, which later reads see. */
    default int writes() {
        return 0;
    }

    /** Reads the current state. Two reads may see different states. */
    record Current() implements Reads {
        @Override
        public byte @Nullable [] get(Bucket bucket, byte[] key) {
            return bucket.get(key);
        }

        @Override
        public Cursor scan(Bucket bucket, Range range) {
            return bucket.scan(range);
        }
    }

    record At(Snapshot snapshot) implements Reads {
        @Override
        public byte @Nullable [] get(Bucket bucket, byte[] key) {
            return snapshot.get(bucket, key);
        }

        @Override
        public List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys) {
            return snapshot.getAll(bucket, keys);
        }

        @Override
        public Cursor scan(Bucket bucket, Range range) {
            return snapshot.scan(bucket, range);
        }
    }

    record In(Transaction transaction) implements Reads {
        @Override
        public byte @Nullable [] get(Bucket bucket, byte[] key) {
            return transaction.get(bucket, key);
        }

        @Override
        public Cursor scan(Bucket bucket, Range range) {
            return transaction.scan(bucket, range);
        }

        @Override
        public int writes() {
            return transaction.count();
        }
    }
}
