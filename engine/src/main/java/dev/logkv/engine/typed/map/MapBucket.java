package dev.logkv.engine.typed.map;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.Presence;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Typed operations on a bucket, which back {@link BucketMap}. Thread-safe. Updates are atomic and
 * optimistic: they read the value, compute the new one, and retry if the stored bytes have changed.
 * The comparison uses the bytes that were read, so equal values need not have equal encodings.
 *
 * <p>Keys are passed already encoded, because the map first checks them against its bounds.
 */
final class MapBucket<K, V> {

    private final MapSource bucket;
    private final KeyCodec<K> keys;
    private final Codec<V> values;
    private final Comparator<K> comparator;

    MapBucket(MapSource bucket, KeyCodec<K> keys, Codec<V> values) {
        this.bucket = bucket;
        this.keys = requireNonNull(keys);
        this.values = requireNonNull(values);
        this.comparator = keys.comparator();
    }

    Comparator<K> comparator() {
        return comparator;
    }

    /**
     * Encodes a key.
     *
     * @throws ClassCastException if the key has the wrong type
     */
    @SuppressWarnings("unchecked") // the codec rejects a key of the wrong type
    byte[] encode(Object key) {
        return keys.encode((K) requireNonNull(key));
    }

    K key(StoredEntry entry) {
        return keys.decode(entry.key());
    }

    private V value(StoredEntry entry) {
        return values.decode(entry.value());
    }

    /** Decodes an entry into an immutable map entry. */
    Map.Entry<K, V> entry(StoredEntry entry) {
        return Map.entry(key(entry), value(entry));
    }

    private @Nullable V decode(byte @Nullable [] value) {
        return value == null ? null : values.decode(value);
    }

    boolean contains(byte[] key) {
        return bucket.reader().read(key, Presence.test()) != null;
    }

    @Nullable V get(byte[] key) {
        return decode(bucket.reader().get(key));
    }

    /** Stores a value and returns the old one. */
    @Nullable V put(byte[] key, V value) {
        byte[] next = values.encode(value);
        while (true) {
            byte[] present = bucket.reader().get(key);
            V old = decode(present); // decode before writing, because decoding may fail
            if (bucket.compareAndSet(key, present, next, true)) {
                return old;
            }
        }
    }

    @Nullable V putIfAbsent(byte[] key, V value) {
        return decode(bucket.putIfAbsent(key, values.encode(value)));
    }

    /**
     * Replaces a value that meets a condition.
     *
     * @param next the new value, or null to remove the key
     * @return the old value, or null if nothing was changed
     */
    @Nullable V replace(byte[] key, Predicate<V> condition, @Nullable V next) {
        byte[] replacement = next == null ? null : values.encode(next);
        while (true) {
            byte[] present = bucket.reader().get(key);
            if (present == null) {
                if (next == null) {
                    bucket.deleteExpired(key);
                }
                return null;
            }
            V old = values.decode(present);
            if (!condition.test(old)) {
                return null;
            }
            if (bucket.compareAndSet(key, present, replacement, false)) {
                return old;
            }
        }
    }

    /**
     * Replaces a key's value with a function's result, and returns the result. The function
     * receives null for an absent key, and returns null to remove the key.
     */
    @Nullable V compute(byte[] key, UnaryOperator<@Nullable V> function) {
        AtomicReference<@Nullable V> last = new AtomicReference<>();
        bucket.compute(
                key,
                present -> {
                    V next = function.apply(decode(present));
                    last.set(next);
                    return next == null ? null : values.encode(next);
                });
        return last.get();
    }

    /** Removes the first entry of a range and returns it, or null if there is none. */
    Map.@Nullable Entry<K, V> poll(Range range) {
        AtomicReference<Map.@Nullable Entry<K, V>> last = new AtomicReference<>();
        bucket.retry(
                range,
                () -> {
                    StoredEntry first = first(range, true);
                    // Decode before writing, because decoding may fail.
                    last.set(first == null ? null : entry(first.copy()));
                    return first == null || bucket.removeFirst(range, first.key(), first.value());
                });
        return last.get();
    }

    /** Returns the first entry of a range in its direction, or null if there is none. */
    private @Nullable StoredEntry first(Range range, boolean hasValue) {
        try (Cursor cursor = bucket.reader().scan(range.limit(1))) {
            return cursor.next() ? StoredEntry.at(cursor, hasValue) : null;
        }
    }

    Map.@Nullable Entry<K, V> firstEntry(Range range) {
        StoredEntry first = first(range, true);
        return first == null ? null : entry(first);
    }

    @Nullable K firstKey(Range range) {
        StoredEntry first = first(range, false);
        return first == null ? null : key(first);
    }

    /** Counts the entries of a range by scanning it. */
    int count(Range range) {
        int count = 0;
        try (Cursor cursor = bucket.reader().scan(range)) {
            while (count < Integer.MAX_VALUE && cursor.next()) {
                count++;
            }
        }
        return count;
    }

    /**
     * Deletes a range with one range tombstone, or key by key if a bound exceeds the maximum key
     * length.
     */
    void clear(Range range) {
        if (isDeletable(range.from()) && isDeletable(range.to())) {
            bucket.deleteRange(range);
        } else {
            new PagedIterator<>(bucket, range, false, StoredEntry::key)
                    .forEachRemaining(bucket::delete);
        }
    }

    private static boolean isDeletable(byte @Nullable [] bound) {
        return bound == null || bound.length <= LogKV.KEY_BYTES_MAX;
    }

    Iterator<K> keys(Range range) {
        return new PagedIterator<>(bucket, range, false, this::key);
    }

    Iterator<V> values(Range range) {
        return new PagedIterator<>(bucket, range, true, this::value);
    }

    Iterator<Map.Entry<K, V>> entries(Range range) {
        return new PagedIterator<>(bucket, range, true, this::entry);
    }
}
