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
 * What a cache contains, as bytes: a bucket of the store with the cache's name.
 *
 * <p>The store forgets entries that have expired without a word. If a listener wants to hear of
 * them, they are <em>kept</em>: in the store they expire much later, and a second bucket lists them
 * by the time at which they really do. Whoever finds a kept entry after that time removes it.
 *
 * <p>Whoever changes a key has its {@linkplain #lock lock}.
 */
final class Content {

    /** The expiry of what does not expire. */
    static final long NEVER = Long.MAX_VALUE;

    /** The expiry of an entry that has expired or was evicted since it was found. */
    static final long GONE = 0;

    /** The expiry of what was read without it, because that is faster. */
    private static final long NOT_READ = Long.MAX_VALUE - 1;

    /**
     * How much later kept entries expire in the store: 1,115 years. So their times differ from all
     * others. On disk: never change.
     */
    private static final long KEPT_MILLIS = 1L << 45;

    /** Added to the name of a cache. JCache asks for names without a colon. On disk. */
    private static final String LIST = ":expiry";

    private static final byte[] EMPTY = {};

    /** A page ends when it has this many entries, or bytes. */
    private static final int PAGE_ENTRIES = 256;

    private static final int PAGE_BYTES = 1 << 20;

    private final LogKV store;
    private final Bucket bucket;
    private final KeyLocks locks = new KeyLocks();

    /** Lists the kept entries: time, 8 bytes, and key. Null if there were never any. */
    private volatile @Nullable Bucket list;

    /** Null if the cache has no size bound. */
    private volatile @Nullable SizeBound bound;

    private volatile boolean hasUnmigratedKeys;

    /**
     * A value in the store.
     *
     * @param expiryMillis for {@link #expiryMillis(byte[], Stored)}
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    record Stored(byte[] value, long expiryMillis) {

        /** Whether it was kept beyond its time. */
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
     * @throws IllegalArgumentException if the store has other uses for a bucket of this name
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

    /** The list last: without it nobody would know of kept entries that they have expired. */
    static void drop(LogKV store, String cache) {
        store.dropBucket(cache);
        store.dropBucket(cache + LIST);
        Catalog.remove(store, cache);
    }

    Catalog.Description description() {
        return call(() -> Catalog.read(store, bucket.name()));
    }

    /** Records that all entries have the present layout, and are of this version. */
    void describe(String version) {
        run(() -> Catalog.write(store, bucket.name(), version));
    }

    void expectUnmigratedKeys() {
        hasUnmigratedKeys = true;
    }

    boolean hasUnmigratedKeys() {
        return hasUnmigratedKeys;
    }

    /** Sets the size bound, before any cache uses the entries. */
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

    KeyLocks.Held lock(byte[] key) {
        return locks.lock(key);
    }

    /** Begins to keep entries that expire. Those that are there already end without a word. */
    void keepExpired() {
        if (list == null) {
            list = store.bucket(bucket.name() + LIST);
        }
    }

    /** Whether entries are kept, or were. */
    boolean hasKept() {
        return list != null;
    }

    /** Returns the value of a key, or null. */
    byte @Nullable [] get(byte[] key, long nowMillis) {
        Stored stored = find(key);
        return stored == null || stored.hasExpired(nowMillis) ? null : stored.value;
    }

    /** Returns what is stored under a key, also if it was kept and has expired, or null. */
    @Nullable Stored find(byte[] key) {
        if (!hasKept()) {
            byte[] value = call(() -> bucket.get(key));
            return value == null ? null : new Stored(value, NOT_READ);
        }
        Entry entry = entry(key);
        return entry == null ? null : new Stored(entry.value(), expiryMillis(entry.expiry()));
    }

    /** Returns when something that was found expires: {@link #NEVER}, or {@link #GONE}. */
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

    /** Returns when an entry really expires. */
    static long expiryMillis(@Nullable Instant expiry) {
        if (expiry == null) {
            return NEVER;
        }
        long millis = expiry.toEpochMilli();
        return millis < KEPT_MILLIS ? millis : millis - KEPT_MILLIS;
    }

    /** Whether an entry with this expiry in the store is kept. */
    static boolean isKept(@Nullable Instant expiry) {
        return expiry != null && expiry.toEpochMilli() >= KEPT_MILLIS;
    }

    /** Returns the first and the last entry, if there are any. */
    List<Entry> outerEntries() {
        return call(
                () -> Stream.of(bucket.first(), bucket.last()).filter(Objects::nonNull).toList());
    }

    /** Returns the unexpired entries, in pages that are read when they are asked for. */
    Iterable<List<Entry>> pages(LongSupplier nowMillis) {
        return () ->
                Stream.iterate(
                                page(Range.all(), nowMillis),
                                page -> !page.isEmpty(),
                                page -> page(Range.all().after(page.getLast().key()), nowMillis))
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
     * @param isKept whether a listener wants to hear when it expires
     * @return how many entries were evicted
     */
    int put(byte[] key, byte[] value, long expiryMillis, boolean isKept) {
        return change(
                key,
                expiryMillis >= KEPT_MILLIS
                        ? () -> bucket.put(key, value)
                        : () -> store.write(batch -> put(batch, key, value, expiryMillis, isKept)));
    }

    /**
     * Has an entry expire at another time, if it is still there. {@link #clear} and eviction take
     * no key locks, and what they have deleted must not come back.
     *
     * @param isKept whether a listener wants to hear when it expires
     * @return how many entries were evicted
     */
    int renew(byte[] key, long expiryMillis, boolean isKept) {
        return change(
                key,
                () ->
                        store.transact(
                                transaction -> {
                                    byte[] value = transaction.get(bucket, key);
                                    if (value != null) {
                                        put(transaction, key, value, expiryMillis, isKept);
                                    }
                                    return true;
                                }));
    }

    /** Moves an entry of layout 1 to a hashed key, unless that has an entry already. */
    void move(byte[] from, StoredKey to) {
        Runnable write =
                () ->
                        store.transact(
                                transaction -> {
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

    /** For the migration: a size bound does not see this. */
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

    /** Removes an obsolete line early: in a bounded cache, such lines would outgrow the entries. */
    private void unlist(byte[] key, Instant expiry) {
        if (isKept(expiry)) {
            strike(line(expiryMillis(expiry), key));
        }
    }

    /** Returns when the store lets go of an entry that is kept. */
    private static Instant kept(long expiryMillis) {
        return Instant.ofEpochMilli(expiryMillis + KEPT_MILLIS);
    }

    /** Returns the line of a kept entry in the list. */
    private static byte[] line(long expiryMillis, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length).putLong(expiryMillis).put(key).array();
    }

    void delete(byte[] key) {
        change(key, () -> bucket.delete(key));
    }

    /** Deletes an entry that was kept and has expired, without a word. */
    void deleteExpired(byte[] key, long nowMillis) {
        try (KeyLocks.Held _ = lock(key)) {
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
        store.write(
                batch -> {
                    batch.deleteRange(bucket, Range.all());
                    if (list != null) {
                        batch.deleteRange(list, Range.all());
                    }
                });
    }

    /**
     * Returns the next lines of the list whose time has come. It is empty at the end.
     *
     * @param after the line before the first of them, or null to begin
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

    /** Returns the key in a line of the list. The entry may have changed since. */
    static byte[] keyOf(byte[] line) {
        return Arrays.copyOfRange(line, Long.BYTES, line.length);
    }

    /** Removes a line from the list, once its entry is gone. */
    void strike(byte[] line) {
        Bucket list = this.list;
        if (list != null) {
            run(() -> list.delete(line));
        }
    }

    private void run(Runnable operation) {
        call(
                () -> {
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
