package dev.logkv.engine.store;

import dev.logkv.BucketReader;
import dev.logkv.Expiry;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.store.write.StarvationGuard;
import dev.logkv.engine.typed.map.MapSource;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Backs a typed map with a bucket of the store, using the engine's support for queue operations.
 */
final class StoreSource implements MapSource {

    private final StoreBucket bucket;

    /** The expiry of all writes, or null if the map names none. */
    private final @Nullable Expiry expiry;

    private final StarvationGuard starvationGuard;

    StoreSource(StoreBucket bucket, @Nullable Expiry expiry, StarvationGuard starvationGuard) {
        this.expiry = expiry;
        this.bucket = bucket;
        this.starvationGuard = starvationGuard;
    }

    @Override
    public BucketReader reader() {
        return bucket;
    }

    @Override
    public boolean allowsReadAhead() {
        return !bucket.isInTransaction();
    }

    @Override
    public boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, boolean isPut) {
        return bucket.compareAndSet(key, expected, next, Arguments.expiry(expiry, isPut));
    }

    @Override
    public void deleteExpired(byte[] key) {
        if (bucket.isStored(key)) {
            bucket.compute(key, present -> present);
        }
    }

    @Override
    public byte @Nullable [] putIfAbsent(byte[] key, byte[] value) {
        return bucket.putIfAbsent(key, value, Arguments.expiry(expiry, true));
    }

    @Override
    public byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function) {
        return bucket.compute(key, function, Arguments.expiry(expiry, false));
    }

    @Override
    public void delete(byte[] key) {
        bucket.delete(key);
    }

    @Override
    public void deleteRange(Range range) {
        bucket.deleteRange(range);
    }

    @Override
    public boolean removeFirst(Range range, byte[] key, byte[] value) {
        return bucket.removeFirst(range, key, value);
    }

    /**
     * {@inheritDoc} If the first attempt fails, the retries get priority over other writers to the
     * range, which could otherwise starve them.
     */
    @Override
    public void retry(Range range, BooleanSupplier attempt) {
        if (!attempt.getAsBoolean()) {
            KeyRange keys = KeyRange.of(bucket.id(), range);
            starvationGuard.retry(keys.first(), keys.end(), attempt);
        }
    }
}
