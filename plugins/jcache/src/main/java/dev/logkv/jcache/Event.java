package dev.logkv.jcache;

import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/** An entry event for listeners. Values are decoded on demand, and each call returns a new copy. */
final class Event<K, V> extends CacheEntryEvent<K, V> {

    private static final long serialVersionUID = 1L;

    private final transient K key;
    private final transient @Nullable Supplier<@Nullable V> value;
    private final transient @Nullable Supplier<@Nullable V> old;

    /**
     * Creates an event.
     *
     * @param value decodes the new value; null if the entry was removed or has expired
     * @param old decodes the previous value; null if the entry is new
     */
    Event(
            Cache<K, V> cache,
            EventType type,
            K key,
            @Nullable Supplier<@Nullable V> value,
            @Nullable Supplier<@Nullable V> old) {
        super(cache, type);
        this.key = key;
        this.value = value;
        this.old = old;
    }

    @Override
    public K getKey() {
        return key;
    }

    @Override
    public @Nullable V getValue() {
        return value == null ? getOldValue() : value.get();
    }

    @Override
    public @Nullable V getOldValue() {
        return old == null ? null : old.get();
    }

    @Override
    public boolean isOldValueAvailable() {
        return old != null;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return CacheEntry.unwrap(type, this);
    }

    @Override
    public String toString() {
        return getEventType() + " " + key;
    }
}
