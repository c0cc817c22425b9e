package dev.logkv.engine.memtable;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@link BucketOrder}s of a memtable. Each bucket has its own, so that a scan never sorts the
 * writes to other buckets. One thread writes, and any number read.
 */
final class BucketOrders {

    /**
     * The bucket id used for range deletions, which are in no bucket's order because scans do not
     * return them.
     */
    static final int NO_BUCKET = -1;

    private static final int RECENT = 64;

    private final Map<Integer, BucketOrder> byBucket = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    // Used by the writer only.
    /**
     * A cache of {@link #byBucket}, indexed by bucket id modulo its length. It saves a writer that
     * alternates between buckets the map lookup, which boxes the id.
     */
    private final @Nullable BucketOrder[] recent = new BucketOrder[RECENT];

    private @Nullable BucketOrder open;

    /** Assigns the entries starting at an entry number to a bucket. Writer only. */
    void switchTo(int bucket, int number) {
        BucketOrder next = null;
        if (bucket != NO_BUCKET) {
            next = recent[bucket % RECENT];
            if (next == null || next.bucket != bucket) {
                next = byBucket.computeIfAbsent(bucket, id -> new BucketOrder(id, bytes));
                recent[bucket % RECENT] = next;
            }
            next.addBound(number);
        }
        if (open != null) {
            open.addBound(number);
        }
        open = next;
    }

    @Nullable BucketOrder of(int bucket) {
        return byBucket.get(bucket);
    }

    Collection<BucketOrder> all() {
        return byBucket.values();
    }

    /** Returns the approximate heap usage, in bytes. */
    long bytes() {
        return bytes.get();
    }
}
