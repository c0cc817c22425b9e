package dev.logkv.jcache;

import javax.cache.Cache;

/** A key and the value that it had when it was read. Later writes do not affect it. */
record CacheEntry<K, V>(K key, V value) implements Cache.Entry<K, V> {

    @Override
    public K getKey() {
        return key;
    }

    @Override
    public V getValue() {
        return value;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return unwrap(type, this);
    }

    /** Returns the first of the objects that is an instance of {@code type}. */
    static <T> T unwrap(Class<T> type, Object... objects) {
        for (Object object : objects) {
            if (type.isInstance(object)) {
                return type.cast(object);
            }
        }
        throw new IllegalArgumentException("cannot unwrap to " + type.getName());
    }
}
