package dev.logkv.jcache;

import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;

/** What has happened to an entry. Each call for a value decodes a copy of what was stored. */
final class Event<K, V> extends CacheEntryEvent<K, V> {

    private static final long serialVersionUID = 1L;

    private final transient K key;
    private final transient @Nullable Supplier<@Nullable V> value;
    private final transient @Nullable Supplier<@Nullable V> old;

    /**
     * @param value null if the entry is gone
     * @param old null if the entry is new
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
