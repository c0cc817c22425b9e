package dev.logkv.engine.typed.map;

import dev.logkv.Range;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentNavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The navigation methods of {@link BucketMap}: first and last entries, neighbors of a key, and
 * submaps. The direction of the range is the order of the map, so a descending map needs no
 * separate code.
 */
abstract sealed class MapNavigation<K, V> extends AbstractMap<K, V>
        implements ConcurrentNavigableMap<K, V> permits BucketMap {

    final MapBucket<K, V> bucket;

    /** The key range and direction of this view. */
    final Range range;

    MapNavigation(MapBucket<K, V> bucket, Range range) {
        this.bucket = bucket;
        this.range = range;
    }

    /** Returns a view of another range of the same bucket. */
    abstract ConcurrentNavigableMap<K, V> part(Range other);

    @Override
    public Comparator<? super K> comparator() {
        Comparator<K> ascending = bucket.comparator();
        return range.isReversed() ? Collections.reverseOrder(ascending) : ascending;
    }

    @Override
    public K firstKey() {
        return presentKey(range);
    }

    @Override
    public K lastKey() {
        return presentKey(range.reversed());
    }

    private K presentKey(Range part) {
        K key = bucket.firstKey(part);
        if (key == null) {
            throw new NoSuchElementException("the map is empty");
        }
        return key;
    }

    @Override
    public Map.@Nullable Entry<K, V> firstEntry() {
        return bucket.firstEntry(range);
    }

    @Override
    public Map.@Nullable Entry<K, V> lastEntry() {
        return bucket.firstEntry(range.reversed());
    }

    @Override
    public Map.@Nullable Entry<K, V> pollFirstEntry() {
        return bucket.poll(range);
    }

    @Override
    public Map.@Nullable Entry<K, V> pollLastEntry() {
        return bucket.poll(range.reversed());
    }

    @Override
    public Map.@Nullable Entry<K, V> lowerEntry(K key) {
        return bucket.firstEntry(backward(key, false));
    }

    @Override
    public @Nullable K lowerKey(K key) {
        return bucket.firstKey(backward(key, false));
    }

    @Override
    public Map.@Nullable Entry<K, V> floorEntry(K key) {
        return bucket.firstEntry(backward(key, true));
    }

    @Override
    public @Nullable K floorKey(K key) {
        return bucket.firstKey(backward(key, true));
    }

    @Override
    public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
        return bucket.firstEntry(forward(key, true));
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        return bucket.firstKey(forward(key, true));
    }

    @Override
    public Map.@Nullable Entry<K, V> higherEntry(K key) {
        return bucket.firstEntry(forward(key, false));
    }

    @Override
    public @Nullable K higherKey(K key) {
        return bucket.firstKey(forward(key, false));
    }

    private Range forward(K key, boolean inclusive) {
        return RangeCut.onward(range, bucket.encode(key), inclusive);
    }

    private Range backward(K key, boolean inclusive) {
        return RangeCut.onward(range.reversed(), bucket.encode(key), inclusive);
    }

    @Override
    public ConcurrentNavigableMap<K, V> descendingMap() {
        return part(range.reversed());
    }

    @Override
    public ConcurrentNavigableMap<K, V> subMap(
            K fromKey, boolean fromInclusive, K toKey, boolean toInclusive) {
        if (comparator().compare(fromKey, toKey) > 0) {
            throw new IllegalArgumentException(
                    "fromKey " + fromKey + " is after toKey " + toKey + " in the map's order");
        }
        return tailMap(fromKey, fromInclusive).headMap(toKey, toInclusive);
    }

    @Override
    public ConcurrentNavigableMap<K, V> headMap(K toKey, boolean inclusive) {
        return part(RangeCut.head(range, bucket.encode(toKey), inclusive));
    }

    @Override
    public ConcurrentNavigableMap<K, V> tailMap(K fromKey, boolean inclusive) {
        return part(RangeCut.tail(range, bucket.encode(fromKey), inclusive));
    }

    @Override
    public ConcurrentNavigableMap<K, V> subMap(K fromKey, K toKey) {
        return subMap(fromKey, true, toKey, false);
    }

    @Override
    public ConcurrentNavigableMap<K, V> headMap(K toKey) {
        return headMap(toKey, false);
    }

    @Override
    public ConcurrentNavigableMap<K, V> tailMap(K fromKey) {
        return tailMap(fromKey, true);
    }

    @Override
    public abstract NavigableSet<K> keySet();

    @Override
    public NavigableSet<K> navigableKeySet() {
        return keySet();
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().keySet();
    }
}
