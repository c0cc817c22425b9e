package dev.logkv.engine.store;

import dev.logkv.Expiry;
import dev.logkv.Range;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.typed.BucketSource;
import dev.logkv.engine.write.StarvationGuard;
import java.util.function.BooleanSupplier;

/**
 * Backs a typed map with a bucket of the store, using the engine's support for queue operations.
 */
final class StoreSource extends BucketSource {

    /**
     * The number of attempts without priority, and again in each turn with priority. One is not
     * enough, because writes that started before the turn do not wait.
     */
    private static final int ATTEMPTS = 2;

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

    /** {@inheritDoc} Takes priority over the range's writers, which could starve it. */
    @Override
    public void retry(Range range, BooleanSupplier attempt) {
        boolean isDone = succeeds(attempt);
        while (!isDone) {
            KeyRange keys = KeyRange.of(bucket.id(), range);
            ReadSet reads = new ReadSet();
            reads.add(keys.first(), keys.end());
            try (StarvationGuard.Turn ignored = starvationGuard.begin(reads)) {
                isDone = succeeds(attempt);
            }
        }
    }

    private static boolean succeeds(BooleanSupplier attempt) {
        for (int i = 0; i < ATTEMPTS; i++) {
            if (attempt.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }
}
