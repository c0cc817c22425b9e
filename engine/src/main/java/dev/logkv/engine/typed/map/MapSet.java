package dev.logkv.engine.typed.map;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The base class of the key set and the entry set of a {@link BucketMap}. It avoids implicit calls
 * of {@code size()}, which scans the range.
 */
abstract sealed class MapSet<E> extends AbstractSet<E> permits MapEntries, MapKeys {

    private final Map<?, ?> map;
    private final Supplier<Iterator<E>> iterators;

    MapSet(Map<?, ?> map, Supplier<Iterator<E>> iterators) {
        this.map = map;
        this.iterators = iterators;
    }

    @Override
    public final Iterator<E> iterator() {
        return iterators.get();
    }

    @Override
    public final int size() {
        return map.size();
    }

    @Override
    public final boolean isEmpty() {
        return map.isEmpty();
    }

    /** {@inheritDoc} Unlike the inherited implementation, this does not call {@code size()}. */
    @Override
    public final boolean removeAll(Collection<?> elements) {
        boolean isChanged = false;
        for (Object element : elements) {
            isChanged |= remove(element);
        }
        return isChanged;
    }

    @Override
    public final void clear() {
        map.clear();
    }
}
