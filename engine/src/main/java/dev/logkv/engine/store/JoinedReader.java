package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Performs a bucket's direct reads inside {@code transact}. They see the transaction's snapshot and
 * join its read set, so a caller that forgets to read through the transaction loses no update.
 *
 * <p>A read of a key that the transaction has written throws, because neither answer is safe. The
 * stored value would lose that write, and the new value could stay in the caller's cache after a
 * rollback.
 */
record JoinedReader(StoreTransaction transaction, Bucket bucket) implements BucketReader {

    @Override
    public byte @Nullable [] get(byte[] key) {
        checkNotWritten(key);
        return transaction.get(bucket, key);
    }

    @Override
    public @Nullable Entry entry(byte[] key) {
        checkNotWritten(key);
        return transaction.entry(bucket, key);
    }

    @Override
    public List<byte @Nullable []> getAll(List<byte[]> keys) {
        keys.forEach(this::checkNotWritten);
        return transaction.getAll(bucket, keys);
    }

    @Override
    public <R extends @Nullable Object> @Nullable R read(
            byte[] key, Function<? super MemorySegment, ? extends R> reader) {
        checkNotWritten(key);
        return transaction.read(bucket, key, reader);
    }

    @Override
    public Cursor scan(Range range) {
        return transaction.scanChecking(bucket, range, this::checkNotWritten);
    }

    private void checkNotWritten(byte[] key) {
        if (transaction.hasWritten(bucket, key)) {
            throw new IllegalStateException(
                    "this direct read would miss a write of the enclosing transaction: read through the transaction, as with bucket.in(tx) or tx.get(bucket, key). To read the old value on purpose, use a snapshot");
        }
    }
}
