package dev.logkv.engine.store;

import dev.logkv.Expiry;
import dev.logkv.Range;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.typed.BucketSource;
import dev.logkv.engine.write.StarvationGuard;
import java.util.function.BooleanSupplier;

/**
 * Backs a typed map with a bucket of the store, using the engine's support for queue operations.
 */
final class StoreSource extends BucketSource {

    private final StoreBucket bucket;
    private final StarvationGuard starvationGuard;

    StoreSource(StoreBucket bucket, Expiry expiry, StarvationGuard starvationGuard) {
        super(bucket, expiry);
        this.bucket = bucket;
        this.starvationGuard = starvationGuard;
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
