package dev.logkv.engine.typed.map;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.Range;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A {@code ConcurrentNavigableMap} view of a bucket, or of a key range in it. It has no mutable
 * state and is thread-safe.
 */
public final class BucketMap<K, V> extends MapNavigation<K, V> {

    /** Creates a map view of an entire bucket. */
    public BucketMap(MapSource bucket, KeyCodec<K> keys, Codec<V> values) {
        this(new MapBucket<>(bucket, keys, values), Range.all());
    }

    private BucketMap(MapBucket<K, V> bucket, Range range) {
        super(bucket, range);
    }

    @Override
    BucketMap<K, V> part(Range other) {
        return new BucketMap<>(bucket, other);
    }

    @Override
    public int size() {
        return bucket.count(range);
    }

    @Override
    public boolean isEmpty() {
        return bucket.firstKey(range) == null;
    }

    @Override
    public boolean containsKey(Object key) {
        byte[] bytes = bucket.encode(key);
        return range.contains(bytes) && bucket.contains(bytes);
    }

    @Override
    public boolean containsValue(Object value) {
        return values().contains(value);
    }

    @Override
    public @Nullable V get(Object key) {
        byte[] bytes = bucket.encode(key);
        return range.contains(bytes) ? bucket.get(bytes) : null;
    }

    @Override
    public @Nullable V put(K key, V value) {
        requireNonNull(value);
        return bucket.put(encodeWithin(key), value);
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        requireNonNull(value);
        return bucket.putIfAbsent(encodeWithin(key), value);
    }

    @Override
    public @Nullable V replace(K key, V value) {
        requireNonNull(value);
        return bucket.replace(encodeWithin(key), ignored -> true, value);
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        requireNonNull(oldValue);
        requireNonNull(newValue);
        byte[] bytes = encodeWithin(key);
        return bucket.replace(bytes, old -> Objects.deepEquals(old, oldValue), newValue) != null;
    }

    /** Encodes a key for a write, and rejects it if it is outside this submap's range. */
    private byte[] encodeWithin(K key) {
        byte[] bytes = bucket.encode(key);
        if (!range.contains(bytes)) {
            throw RangeCut.outside(range, bytes);
        }
        return bytes;
    }

    @Override
    public @Nullable V remove(Object key) {
        byte[] bytes = bucket.encode(key);
        return range.contains(bytes) ? bucket.replace(bytes, ignored -> true, null) : null;
    }

    @Override
    public boolean remove(Object key, @Nullable Object value) {
        byte[] bytes = bucket.encode(key);
        return range.contains(bytes)
                && bucket.replace(bytes, old -> Objects.deepEquals(old, value), null) != null;
    }

    /**
     * {@inheritDoc} A key outside this submap's range is absent, and the function must return null
     * for it.
     */
    @Override
    public @Nullable V compute(
            K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        requireNonNull(function);
        byte[] bytes = bucket.encode(key);
        if (range.contains(bytes)) {
            return bucket.compute(bytes, old -> function.apply(key, old));
        }
        if (function.apply(key, null) != null) {
            throw RangeCut.outside(range, bytes);
        }
        return null;
    }

    @Override
    public @Nullable V computeIfPresent(
            K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        requireNonNull(function);
        return compute(key, (same, old) -> old == null ? null : function.apply(same, old));
    }

    @Override
    public @Nullable V merge(
            K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        requireNonNull(value);
        requireNonNull(function);
        return compute(key, (ignored, old) -> old == null ? value : function.apply(old, value));
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        requireNonNull(function);
        for (K key : keySet()) {
            computeIfPresent(key, (same, old) -> requireNonNull(function.apply(same, old)));
        }
    }

    @Override
    public void clear() {
        bucket.clear(range);
    }

    @Override
    public NavigableSet<K> keySet() {
        return new MapKeys<>(this, () -> bucket.keys(range));
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new MapEntries<>(this, () -> bucket.entries(range));
    }

    @Override
    public Collection<V> values() {
        return new MapValues<>(this, () -> bucket.values(range));
    }
}
