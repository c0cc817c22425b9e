package dev.logkv;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Binds the reads of a snapshot or a transaction to one bucket. */
final class BucketReaders {

    private BucketReaders() {}

    record OfSnapshot(Snapshot snapshot, Bucket bucket) implements BucketReader {
        @Override
        public byte @Nullable [] get(byte[] key) {
            return snapshot.get(bucket, key);
        }

        @Override
        public @Nullable Entry entry(byte[] key) {
            return snapshot.entry(bucket, key);
        }

        @Override
        public List<byte @Nullable []> getAll(List<byte[]> keys) {
            return snapshot.getAll(bucket, keys);
        }

        @Override
        public <R extends @Nullable Object> @Nullable R read(
                byte[] key, Function<? super MemorySegment, ? extends R> reader) {
            return snapshot.read(bucket, key, reader);
        }

        @Override
        public Cursor scan(Range range) {
            return snapshot.scan(bucket, range);
        }
    }

    record OfTransaction(Transaction transaction, Bucket bucket) implements BucketReader {
        @Override
        public byte @Nullable [] get(byte[] key) {
            return transaction.get(bucket, key);
        }

        @Override
        public @Nullable Entry entry(byte[] key) {
            return transaction.entry(bucket, key);
        }

        @Override
        public List<byte @Nullable []> getAll(List<byte[]> keys) {
            return transaction.getAll(bucket, keys);
        }

        @Override
        public <R extends @Nullable Object> @Nullable R read(
                byte[] key, Function<? super MemorySegment, ? extends R> reader) {
            return transaction.read(bucket, key, reader);
        }

        @Override
        public Cursor scan(Range range) {
            return transaction.scan(bucket, range);
        }
    }
}
