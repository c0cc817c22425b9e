package dev.logkv.engine.typed.map;

import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Supplier;

/** The values view of a {@link BucketMap}, in key order. */
final class MapValues<V> extends AbstractCollection<V> {

    private final Map<?, V> map;
    private final Supplier<Iterator<V>> iterators;

    MapValues(Map<?, V> map, Supplier<Iterator<V>> iterators) {
        this.map = map;
        this.iterators = iterators;
    }

    @Override
    public Iterator<V> iterator() {
        return iterators.get();
    }

    /** {@inheritDoc} The spliterator reports no size, because counting would need a scan. */
    @Override
    public Spliterator<V> spliterator() {
        return Spliterators.spliteratorUnknownSize(
                iterator(), Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.CONCURRENT);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public boolean contains(Object value) {
        Objects.requireNonNull(value);
        return stream().anyMatch(each -> Objects.deepEquals(each, value));
    }

    @Override
    public boolean remove(Object value) {
        Iterator<V> each = iterator();
        while (each.hasNext()) {
            if (Objects.deepEquals(each.next(), value)) {
                each.remove();
                return true;
            }
        }
        return false;
    }

    @Override
    public void clear() {
        map.clear();
    }
}
