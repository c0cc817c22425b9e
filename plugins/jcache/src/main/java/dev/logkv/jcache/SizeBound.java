package dev.logkv.jcache;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the size of a bucket by CLOCK eviction with use counts (GCLOCK). The clock hand sweeps the
 * keys in order, decrements each entry's count, and evicts entries whose count is zero. The
 * bucket's key order is the eviction order, so reads write nothing and the heap holds only {@link
 * UseCounts}.
 *
 * <p>Eviction starts below the bound, and from there each write advances the hand by one short
 * step. So no single write pays for a whole pass over recently used entries.
 *
 * <p>Every write to the bucket goes through {@link #change} or {@link #clear}, which hold this
 * object's monitor. Eviction takes no key lock: an entry may vanish at any time, as it does on
 * expiry.
 */
final class SizeBound {

    /** The bytes that an entry takes in a table file besides its key and value, rounded up. */
    private static final long ENTRY_OVERHEAD_BYTES = 32;

    private static final int STEP_ENTRIES = 256;

    private final Bucket bucket;
    private final long maxBytes;
    private final BiConsumer<byte[], Instant> onExpiryDropped;
    private final UseCounts uses = new UseCounts();

    private Usage usage = new Usage();

    /**
     * The total size of all entries added so far. Divided by {@link #addedEntries}, it estimates
     * the size of an entry.
     */
    private long addedBytes;

    private long addedEntries;

    private long passes;

    /** The range that the hand has yet to visit in this pass; null between passes. */
    private @Nullable Range ahead;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Item(byte[] id, long valueBytes, @Nullable Instant expiry) {

        long bytes() {
            long keyBytes = id.length + ENTRY_OVERHEAD_BYTES;
            return valueBytes + (Content.isKept(expiry) ? 2 * keyBytes : keyBytes);
        }

        long expiryMillis() {
            return expiry == null ? Content.NEVER : expiry.toEpochMilli();
        }
    }

    /**
     * Measures the bucket with one scan, and evicts down to the bound.
     *
     * @param onExpiryDropped receives the id and expiry time of each entry that was removed, or
     *     rewritten with a different expiry time
     */
    SizeBound(Bucket bucket, long maxBytes, BiConsumer<byte[], Instant> onExpiryDropped) {
        this.bucket = bucket;
        this.maxBytes = maxBytes;
        this.onExpiryDropped = onExpiryDropped;
        try (Cursor cursor = bucket.scan(Range.all())) {
            while (cursor.next()) {
                add(item(cursor));
            }
        }
        evict();
    }

    void recordRead(byte[] id) {
        uses.recordRead(id);
    }

    /** Runs a write to one key, and returns how many entries were evicted. */
    synchronized int change(byte[] id, Runnable write) {
        Item before = find(id);
        write.run();
        Item after = find(id);
        if (before != null) {
            usage.subtract(before.bytes(), before.expiryMillis());
            if (after == null || after.expiryMillis() != before.expiryMillis()) {
                dropExpiry(before);
            }
        }
        if (after == null) {
            return 0;
        }
        add(after);
        if (after.bytes() > targetBytes()) {
            // This entry alone would fill the cache, so evict it instead of all the others.
            evict(after);
            return 1;
        }
        uses.recordWrite(id);
        return evict();
    }

    /** Runs a write that deletes all entries. */
    synchronized void clear(Runnable write) {
        write.run();
        usage = new Usage();
    }

    private int evict() {
        int evicted = 0;
        if (bytes() > maxBytes - maxBytes / 16) {
            long firstPass = passes;
            do {
                // Ignore the use counts after several passes. Otherwise readers that keep using
                // every entry could stall this writer forever.
                evicted += step(/* ignoresUse= */ passes - firstPass > UseCounts.COUNT_MAX + 2);
            } while (bytes() > maxBytes);
        }
        return evicted;
    }

    /**
     * Returns the size down to which a step evicts. It is below the size at which eviction starts,
     * so that one step makes room for many writes.
     */
    private long targetBytes() {
        return maxBytes - maxBytes / 16 - maxBytes / 64;
    }

    private int step(boolean ignoresUse) {
        Range range = ahead == null ? startPass() : ahead;
        List<Item> victims = new ArrayList<>();
        long excess = bytes() - targetBytes();
        byte[] last = null;
        try (Cursor cursor = bucket.scan(range.limit(STEP_ENTRIES))) {
            while (excess > 0 && cursor.next()) {
                last = cursor.key();
                if (!uses.visit(last) || ignoresUse) {
                    victims.add(item(cursor));
                    excess -= victims.getLast().bytes();
                }
            }
        }
        ahead = last == null ? null : range.after(last);
        victims.forEach(this::evict);
        return victims.size();
    }

    /**
     * Starts a pass. It ends at the current last key; with ascending inserts it would otherwise
     * never end.
     */
    private Range startPass() {
        passes++;
        uses.startPass(estimateEntries());
        Entry last = bucket.last();
        if (last == null) {
            usage = new Usage(); // all entries expired or were deleted externally
            return Range.all();
        }
        return Range.to(Range.all().after(last.key()).from());
    }

    private void evict(Item victim) {
        bucket.delete(victim.id);
        usage.subtract(victim.bytes(), victim.expiryMillis());
        dropExpiry(victim);
    }

    private void dropExpiry(Item item) {
        if (item.expiry != null) {
            onExpiryDropped.accept(item.id, item.expiry);
        }
    }

    private void add(Item item) {
        usage.add(item.bytes(), item.expiryMillis());
        addedBytes += item.bytes();
        addedEntries++;
        uses.fit(estimateEntries());
    }

    private long estimateEntries() {
        return bytes() / (addedBytes / addedEntries);
    }

    /** Returns the unexpired bytes by the system clock, which the store also uses. */
    private long bytes() {
        return usage.bytes(System.currentTimeMillis());
    }

    private @Nullable Item find(byte[] id) {
        Entry entry = bucket.entry(id);
        return entry == null ? null : new Item(id, entry.value().length, entry.expiry());
    }

    private static Item item(Cursor cursor) {
        return new Item(cursor.key(), cursor.valueSegment().byteSize(), cursor.expiry());
    }
}
