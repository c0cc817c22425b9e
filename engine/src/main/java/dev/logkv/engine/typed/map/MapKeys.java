package dev.logkv.engine.typed.map;

import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Spliterator;
import java.util.Spliterators.AbstractSpliterator;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key set view of a {@link BucketMap}. Subsets and descending sets are the key sets of the
 * corresponding map views.
 */
final class MapKeys<K> extends MapSet<K> implements NavigableSet<K> {

    private final ConcurrentNavigableMap<K, ?> map;

    MapKeys(ConcurrentNavigableMap<K, ?> map, Supplier<Iterator<K>> iterators) {
        super(map, iterators);
        this.map = map;
    }

    /** {@inheritDoc} The spliterator reports no size, because counting would need a scan. */
    @Override
    public Spliterator<K> spliterator() {
        Iterator<K> keys = iterator();
        int characteristics =
                Spliterator.SORTED
                        | Spliterator.ORDERED
                        | Spliterator.DISTINCT
                        | Spliterator.NONNULL
                        | Spliterator.CONCURRENT;
        return new AbstractSpliterator<>(Long.MAX_VALUE, characteristics) {

            @Override
            public boolean tryAdvance(Consumer<? super K> action) {
                boolean hasNext = keys.hasNext();
                if (hasNext) {
                    action.accept(keys.next());
                }
                return hasNext;
            }

            @Override
            public Comparator<? super K> getComparator() {
                return comparator();
            }
        };
    }

    @Override
    public boolean contains(Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean remove(Object key) {
        return map.remove(key) != null;
    }

    @Override
    public Comparator<? super K> comparator() {
        return map.comparator();
    }

    @Override
    public K first() {
        return map.firstKey();
    }

    @Override
    public K last() {
        return map.lastKey();
    }

    @Override
    public @Nullable K lower(K key) {
        return map.lowerKey(key);
    }

    @Override
    public @Nullable K floor(K key) {
        return map.floorKey(key);
    }

    @Override
    public @Nullable K ceiling(K key) {
        return map.ceilingKey(key);
    }

    @Override
    public @Nullable K higher(K key) {
        return map.higherKey(key);
    }

    @Override
    public @Nullable K pollFirst() {
        var entry = map.pollFirstEntry();
        return entry == null ? null : entry.getKey();
    }

    @Override
    public @Nullable K pollLast() {
        var entry = map.pollLastEntry();
        return entry == null ? null : entry.getKey();
    }

    @Override
    public NavigableSet<K> descendingSet() {
        return map.descendingKeySet();
    }

    @Override
    public Iterator<K> descendingIterator() {
        return descendingSet().iterator();
    }

    @Override
    public NavigableSet<K> subSet(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return map.subMap(from, fromInclusive, to, toInclusive).keySet();
    }

    @Override
    public NavigableSet<K> headSet(K to, boolean inclusive) {
        return map.headMap(to, inclusive).keySet();
    }

    @Override
    public NavigableSet<K> tailSet(K from, boolean inclusive) {
        return map.tailMap(from, inclusive).keySet();
    }

    @Override
    public NavigableSet<K> subSet(K from, K to) {
        return subSet(from, true, to, false);
    }

    @Override
    public NavigableSet<K> headSet(K to) {
        return headSet(to, false);
    }

    @Override
    public NavigableSet<K> tailSet(K from) {
        return tailSet(from, true);
    }
}
