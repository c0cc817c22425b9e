package dev.logkv.jcache;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The byte-level storage of a cache: the bucket that has the cache's name.
 *
 * <p>The engine expires entries silently. While an expiry listener is registered, entries are
 * therefore written as <em>kept</em>: their expiry time in the engine is far in the future, and a
 * second bucket, the expiry index, orders them by their real expiry time. After that time, a kept
 * entry counts as absent until the {@link Expirer} or an operation on its {@link Slot} removes it.
 * The code calls the index the "list", and an index key a "line".
 *
 * <p>A caller that changes a key must hold its {@linkplain #lock lock}.
 */
final class Content {

    /** The expiry time of an entry that never expires. */
    static final long NEVER = Long.MAX_VALUE;

    /**
     * The placeholder expiry time of an entry that has expired or been evicted since it was looked
     * up.
     */
    static final long GONE = 0;

    /** The placeholder expiry time of an entry for which, to save time, only the value was read. */
    private static final long NOT_READ = Long.MAX_VALUE - 1;

    /**
     * The offset added to a kept entry's expiry time: 1,115 years, so that it cannot be confused
     * with a real time. On disk: never change.
     */
    private static final long KEPT_MILLIS = 1L << 45;

    /**
     * The suffix that is appended to a cache's name to name the bucket of its expiry index.
     * Collisions are unlikely, because JCache advises against colons in cache names. On disk: never
     * change.
     */
    private static final String LIST = ":expiry";

    private static final byte[] EMPTY = {};

    /** The most entries in one page of a scan. A page also ends at {@link #PAGE_BYTES}. */
    private static final int PAGE_ENTRIES = 256;

    private static final int PAGE_BYTES = 1 << 20;

    private final LogKV store;
    private final Bucket bucket;
    private final KeyLocks locks = new KeyLocks();
    private final KeyClaims claims = new KeyClaims(this);

    /**
     * The expiry index. Its keys are the time (8 bytes) and the entry's key. Null until it is
     * needed.
     */
    private volatile @Nullable Bucket list;

    /** Null if the cache has no size bound. */
    private volatile @Nullable SizeBound bound;

    private volatile boolean hasUnmigratedKeys;

    /**
     * A stored value and its expiry time.
     *
     * @param expiryMillis may be {@code NOT_READ}; resolve it with {@link #expiryMillis(byte[],
     *     Stored)}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Stored(byte[] value, long expiryMillis) {

        /** Whether this is a kept entry that is past its real expiry time. */
        boolean hasExpired(long nowMillis) {
            return expiryMillis <= nowMillis;
        }
    }

    Content(LogKV store, String cache) {
        this.store = store;
        this.bucket = store.bucket(cache);
        this.list = store.findBucket(cache + LIST);
    }

    /**
     * Checks the name of a new cache.
     *
     * @throws IllegalArgumentException if the name is reserved for the default bucket or an expiry
     *     index
     */
    static void checkName(String cache) {
        if (cache.isEmpty() || cache.endsWith(LIST)) {
            throw new IllegalArgumentException(
                    "a cache cannot have the name \""
                            + cache
                            + "\": it must not be empty, or end with "
                            + LIST);
        }
    }

    /**
     * Deletes a cache. The expiry index is dropped after the entries, so that a crash in between
     * cannot leave kept entries without the index that leads to their removal.
     */
    static void drop(LogKV store, String cache) {
        store.dropBucket(cache);
        store.dropBucket(cache + LIST);
        Catalog.remove(store, cache);
    }

    Catalog.Description description() {
        return call(() -> Catalog.read(store, bucket.name()));
    }

    /** Records in the catalog that all entries have the current layout and this version. */
    void describe(String version) {
        run(() -> Catalog.write(store, bucket.name(), version));
    }

    void expectUnmigratedKeys() {
        hasUnmigratedKeys = true;
    }

    boolean hasUnmigratedKeys() {
        return hasUnmigratedKeys;
    }

    /** Sets the size bound. Must be called before any cache uses the entries. */
    void bound(long maxBytes) {
        if (maxBytes != Long.MAX_VALUE) {
            bound = call(() -> new SizeBound(bucket, maxBytes, this::unlist));
        }
    }

    /** Counts a use of an entry, which protects it from eviction. */
    void recordRead(byte[] key) {
        SizeBound bound = this.bound;
        if (bound != null) {
            bound.recordRead(key);
        }
    }

    Bucket bucket() {
        return bucket;
    }

    KeyClaims claims() {
        return claims;
    }

    KeyLocks.Held lock(byte[] key) {
        return locks.lock(key);
    }

    /**
     * Creates the expiry index, so that new entries can be kept. Existing entries still expire
     * silently.
     */
    void keepExpired() {
        if (list == null) {
            list = store.bucket(bucket.name() + LIST);
        }
    }

    /** Whether the cache has an expiry index, and so may contain kept entries. */
    boolean hasKept() {
        return list != null;
    }

    /** Returns the value of a key, or null. */
    byte @Nullable [] get(byte[] key, long nowMillis) {
        Stored stored = find(key);
        return stored == null || stored.hasExpired(nowMillis) ? null : stored.value;
    }

    /** Returns the value stored under a key, including an expired kept entry, or null. */
    @Nullable Stored find(byte[] key) {
        if (!hasKept()) {
            byte[] value = call(() -> bucket.get(key));
            return value == null ? null : new Stored(value, NOT_READ);
        }
        Entry entry = entry(key);
        return entry == null ? null : new Stored(entry.value(), expiryMillis(entry.expiry()));
    }

    /**
     * Returns the expiry time of a looked-up entry, which may be {@link #NEVER} or {@link #GONE}.
     */
    long expiryMillis(byte[] key, Stored stored) {
        if (stored.expiryMillis != NOT_READ) {
            return stored.expiryMillis;
        }
        Entry entry = entry(key);
        return entry == null ? GONE : expiryMillis(entry.expiry());
    }

    private @Nullable Entry entry(byte[] key) {
        return call(() -> bucket.entry(key));
    }

    /** Converts an expiry time in the engine to the entry's real expiry time. */
    static long expiryMillis(@Nullable Instant expiry) {
        if (expiry == null) {
            return NEVER;
        }
        long millis = expiry.toEpochMilli();
        return millis < KEPT_MILLIS ? millis : millis - KEPT_MILLIS;
    }

    /** Whether this expiry time in the engine belongs to a kept entry. */
    static boolean isKept(@Nullable Instant expiry) {
        return expiry != null && expiry.toEpochMilli() >= KEPT_MILLIS;
    }

    /** Returns the first and the last entry, if there are any. */
    List<Entry> outerEntries() {
        return call(
                () -> Stream.of(bucket.first(), bucket.last()).filter(Objects::nonNull).toList());
    }

    /** Returns the unexpired entries in lazily read pages. */
    Iterable<List<Entry>> pages(LongSupplier nowMillis) {
        return pages(Range.all(), nowMillis);
    }

    /** Returns the entries with hashed keys, including expired kept ones, in lazily read pages. */
    Iterable<List<Entry>> hashedPages() {
        return pages(StoredKey.hashedIds(), () -> 0);
    }

    private Iterable<List<Entry>> pages(Range range, LongSupplier nowMillis) {
        return () ->
                Stream.iterate(
                                page(range, nowMillis),
                                page -> !page.isEmpty(),
                                page -> page(range.after(page.getLast().key()), nowMillis))
                        .iterator();
    }

    private List<Entry> page(Range range, LongSupplier nowMillis) {
        return call(() -> page(bucket, range, nowMillis.getAsLong()));
    }

    private static List<Entry> page(Bucket bucket, Range range, long nowMillis) {
        List<Entry> page = new ArrayList<>();
        int bytes = 0;
        try (Cursor cursor = bucket.scan(range)) {
            while (page.size() < PAGE_ENTRIES && bytes < PAGE_BYTES && cursor.next()) {
                if (expiryMillis(cursor.expiry()) > nowMillis) {
                    Entry entry = new Entry(cursor.key(), cursor.value(), cursor.expiry());
                    page.add(entry);
                    bytes += entry.value().length;
                }
            }
        }
        return page;
    }

    /**
     * Stores a value.
     *
     * @param isKept whether an expiry listener is registered
     * @return the number of evicted entries
     */
    int put(byte[] key, byte[] value, long expiryMillis, boolean isKept) {
        return change(
                key,
                expiryMillis >= KEPT_MILLIS
                        ? () -> bucket.put(key, value)
                        : () -> store.write(batch -> put(batch, key, value, expiryMillis, isKept)));
    }

    /**
     * Changes an entry's expiry time, if the entry still exists. This needs a transaction: {@link
     * #clear} and eviction take no key locks, and entries that they delete must not reappear.
     *
     * @param isKept whether an expiry listener is registered
     * @return the number of evicted entries
     */
    int renew(byte[] key, long expiryMillis, boolean isKept) {
        return change(
                key,
                () ->
                        store.transact(transaction -> {
                            byte[] value = transaction.get(bucket, key);
                            if (value != null) {
                                put(transaction, key, value, expiryMillis, isKept);
                            }
                            return true;
                        }));
    }

    /**
     * Moves an entry from its key in the {@linkplain Catalog#FIRST_LAYOUT first layout} to its
     * hashed key. If the hashed key already has an entry, the source entry is only deleted.
     */
    void move(byte[] from, StoredKey to) {
        Runnable write =
                () ->
                        store.transact(transaction -> {
                            Entry old = transaction.entry(bucket, from);
                            if (old != null && transaction.get(bucket, to.id()) == null) {
                                put(
                                        transaction,
                                        to.id(),
                                        to.wrap(old.value()),
                                        expiryMillis(old.expiry()),
                                        isKept(old.expiry()));
                            }
                            return transaction.delete(bucket, from);
                        });
        change(to.id(), () -> change(from, write));
    }

    /**
     * Deletes keys in one batch. Only {@link KeyMigration} may use this method, because the batch
     * bypasses the size bound.
     */
    void deleteAtomically(List<byte[]> keys) {
        run(() -> store.write(batch -> keys.forEach(key -> batch.delete(bucket, key))));
    }

    private void put(Batch batch, byte[] key, byte[] value, long expiryMillis, boolean isKept) {
        Bucket list = this.list;
        if (expiryMillis >= KEPT_MILLIS) {
            batch.put(bucket, key, value);
        } else if (!isKept || list == null) {
            batch.put(bucket, key, value, Instant.ofEpochMilli(expiryMillis));
        } else {
            batch.put(bucket, key, value, kept(expiryMillis))
                    .put(list, line(expiryMillis, key), EMPTY);
        }
    }

    private int change(byte[] key, Runnable write) {
        SizeBound bound = this.bound;
        if (bound == null) {
            run(write);
            return 0;
        }
        return call(() -> bound.change(key, write));
    }

    /**
     * Removes the index entry of a deleted or rewritten entry now, instead of at its expiry time.
     * In a bounded cache, the index would otherwise outgrow the data.
     */
    private void unlist(byte[] key, Instant expiry) {
        if (isKept(expiry)) {
            strike(line(expiryMillis(expiry), key));
        }
    }

    /** Returns the expiry time that the engine stores for a kept entry. */
    private static Instant kept(long expiryMillis) {
        return Instant.ofEpochMilli(expiryMillis + KEPT_MILLIS);
    }

    /** Returns the index key of a kept entry. */
    private static byte[] line(long expiryMillis, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length).putLong(expiryMillis).put(key).array();
    }

    void delete(byte[] key) {
        change(key, () -> bucket.delete(key));
    }

    /** Deletes an expired kept entry without notifying listeners. */
    void deleteExpired(byte[] key, long nowMillis) {
        try (KeyLocks.Held ignored = lock(key)) {
            Stored stored = find(key);
            if (stored != null && stored.hasExpired(nowMillis)) {
                delete(key);
            }
        }
    }

    void clear() {
        SizeBound bound = this.bound;
        run(bound == null ? this::deleteAll : () -> bound.clear(this::deleteAll));
    }

    private void deleteAll() {
        Bucket list = this.list;
        store.write(batch -> {
            batch.deleteRange(bucket, Range.all());
            if (list != null) {
                batch.deleteRange(list, Range.all());
            }
        });
    }

    /**
     * Returns the next page of index keys that are due, or an empty list at the end.
     *
     * @param after the last index key of the previous page, or null for the first page
     */
    List<byte[]> due(byte @Nullable [] after, long nowMillis) {
        Bucket list = this.list;
        if (list == null) {
            return List.of();
        }
        Range due = Range.to(ByteBuffer.allocate(Long.BYTES).putLong(nowMillis + 1).array());
        Range range = after == null ? due : due.after(after);
        return call(() -> page(list, range, nowMillis)).stream().map(Entry::key).toList();
    }

    /**
     * Extracts the entry's key from an index key. The entry may have changed since it was indexed.
     */
    static byte[] keyOf(byte[] line) {
        return Arrays.copyOfRange(line, Long.BYTES, line.length);
    }

    /** Deletes an index entry that is no longer needed. */
    void strike(byte[] line) {
        Bucket list = this.list;
        if (list != null) {
            run(() -> list.delete(line));
        }
    }

    private void run(Runnable operation) {
        call(() -> {
            operation.run();
            return true;
        });
    }

    private <T extends @Nullable Object> T call(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (LogKVException e) {
            throw new CacheException(
                    "the store of the cache " + bucket.name() + " has failed: " + e.getMessage(),
                    e);
        }
    }
}
