package dev.logkv.engine.typed.map;

import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entry set view of a {@link BucketMap}, in map order. */
final class MapEntries<K, V> extends MapSet<Map.Entry<K, V>> {

    private final Map<K, V> map;

    MapEntries(Map<K, V> map, Supplier<Iterator<Map.Entry<K, V>>> iterators) {
        super(map, iterators);
        this.map = map;
    }

    /** {@inheritDoc} The spliterator reports no size, because counting would need a scan. */
    @Override
    public Spliterator<Map.Entry<K, V>> spliterator() {
        return Spliterators.spliteratorUnknownSize(
                iterator(),
                Spliterator.ORDERED
                        | Spliterator.DISTINCT
                        | Spliterator.NONNULL
                        | Spliterator.CONCURRENT);
    }

    @Override
    public boolean contains(@Nullable Object entry) {
        if (entry instanceof Map.Entry<?, ?> that) {
            V value = map.get(that.getKey());
            return value != null && Objects.deepEquals(value, that.getValue());
        }
        return false;
    }

    @Override
    public boolean remove(@Nullable Object entry) {
        return entry instanceof Map.Entry<?, ?> that && map.remove(that.getKey(), that.getValue());
    }
}
