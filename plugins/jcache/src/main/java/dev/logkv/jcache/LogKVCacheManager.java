package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;

import dev.logkv.LogKV;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.Configuration;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;

/** A JCache {@link CacheManager} whose caches are the buckets of one store. Thread-safe. */
final class LogKVCacheManager implements CacheManager {

    private final LogKVCachingProvider provider;
    private final URI uri;
    private final ClassLoader classLoader;
    private final Properties properties;
    private final Settings settings;
    private final SharedStore store;
    private final InstantSource clock;

    /** The open caches, by name. Guarded by this. */
    private final Map<String, LogKVCache<?, ?>> caches = new TreeMap<>();

    /** The names of all caches that this manager has created. Guarded by this. */
    private final Set<String> created = new TreeSet<>();

    /** The names of the caches that Hibernate has asked for. Guarded by this. */
    private final Set<String> ofHibernate = new TreeSet<>();

    private volatile boolean isClosed;

    LogKVCacheManager(
            LogKVCachingProvider provider,
            URI uri,
            ClassLoader classLoader,
            Properties properties,
            InstantSource clock) {
        this.provider = provider;
        this.uri = StoreAddress.name(uri);
        this.classLoader = classLoader;
        this.properties = properties;
        this.clock = clock;
        StoreAddress address = StoreAddress.of(uri);
        this.settings = new Settings(address.settings(), properties);
        this.store = SharedStore.acquire(address.directory(), settings.storeOptions());
    }

    @Override
    public CachingProvider getCachingProvider() {
        return provider;
    }

    @Override
    public URI getURI() {
        return uri;
    }

    @Override
    public ClassLoader getClassLoader() {
        return classLoader;
    }

    @Override
    public Properties getProperties() {
        return properties;
    }

    @Override
    public synchronized <K, V, C extends Configuration<K, V>> Cache<K, V> createCache(
            String cacheName, C configuration) {
        checkOpen();
        requireNonNull(cacheName, "cacheName");
        requireNonNull(configuration, "configuration");
        Content.checkName(cacheName);
        if (caches.containsKey(cacheName)) {
            throw new CacheException("the cache " + cacheName + " already exists");
        }
        if (!configuration.isStoreByValue()) {
            throw new UnsupportedOperationException(
                    "the cache "
                            + cacheName
                            + " cannot store by reference: use setStoreByValue(true)");
        }
        Settings.OfCache own = settings.of(cacheName);
        LogKVCache<K, V> cache =
                new LogKVCache<>(
                        this,
                        cacheName,
                        Configurations.complete(configuration, own, classLoader),
                        store.cache(cacheName),
                        own,
                        clock);
        try {
            cache.begin(own);
        } catch (RuntimeException e) {
            cache.close();
            throw e;
        }
        caches.put(cacheName, cache);
        created.add(cacheName);
        emptyForHibernate(cache);
        return cache;
    }

    @Override
    public <K, V> @Nullable Cache<K, V> getCache(
            String cacheName, Class<K> keyType, Class<V> valueType) {
        requireNonNull(keyType, "keyType");
        requireNonNull(valueType, "valueType");
        Cache<K, V> cache = getCache(cacheName);
        if (cache != null) {
            Configuration<?, ?> configuration = ((LogKVCache<K, V>) cache).configuration();
            check(cacheName, "keys", configuration.getKeyType(), keyType);
            check(cacheName, "values", configuration.getValueType(), valueType);
        }
        return cache;
    }

    private static void check(String cache, String what, Class<?> configured, Class<?> wanted) {
        if (!configured.equals(wanted)) {
            throw new ClassCastException(
                    "the cache "
                            + cache
                            + " has "
                            + what
                            + " of type "
                            + configured.getName()
                            + ", not "
                            + wanted.getName());
        }
    }

    @Override
    @SuppressWarnings("unchecked") // JCache leaves the types to the caller here
    public synchronized <K, V> @Nullable Cache<K, V> getCache(String cacheName) {
        checkOpen();
        LogKVCache<?, ?> cache = caches.get(requireNonNull(cacheName, "cacheName"));
        if (cache != null) {
            emptyForHibernate(cache);
        }
        return (Cache<K, V>) cache;
    }

    /**
     * Empties a persistent cache without a version when Hibernate first asks for it. Hibernate
     * caches an entity's fields by position, so an entry of another release could make it write to
     * the wrong columns. Timestamps stay, since they only invalidate other entries.
     */
    private void emptyForHibernate(Cache<?, ?> cache) {
        String name = cache.getName();
        if (!store.isInMemory() && !ofHibernate.contains(name) && Hibernate.isCalling()) {
            if (settings.of(name).version().isEmpty() && !Hibernate.isTimestampsRegion(name)) {
                cache.clear();
            }
            ofHibernate.add(name);
        }
    }

    @Override
    public synchronized Iterable<String> getCacheNames() {
        checkOpen();
        return List.copyOf(caches.keySet());
    }

    /**
     * Closes a cache and deletes its entries. This also deletes a cache that an earlier run stored
     * and that this manager has not created.
     */
    @Override
    public void destroyCache(String cacheName) {
        checkOpen();
        Cache<?, ?> cache = getCache(cacheName);
        if (cache != null) {
            cache.close();
        }
        store.drop(cacheName);
    }

    @Override
    public void enableManagement(String cacheName, boolean enabled) {
        open(cacheName).enableManagement(enabled);
    }

    @Override
    public void enableStatistics(String cacheName, boolean enabled) {
        open(cacheName).enableStatistics(enabled);
    }

    private LogKVCache<?, ?> open(String cacheName) {
        Cache<?, ?> cache = getCache(cacheName);
        if (cache == null) {
            throw new IllegalStateException("there is no open cache " + cacheName);
        }
        return (LogKVCache<?, ?>) cache;
    }

    /** Deregisters a closing cache, and deletes its entries if the store is in memory. */
    void forget(LogKVCache<?, ?> cache) {
        synchronized (this) {
            caches.remove(cache.getName(), cache);
        }
        if (store.isInMemory() && !isClosed) {
            store.drop(cache.getName());
        }
    }

    @Override
    public void close() {
        List<LogKVCache<?, ?>> closing;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            closing = List.copyOf(caches.values());
            settings.warnOfUnused(created);
        }
        closing.forEach(LogKVCache::close);
        provider.forget(this);
        Closing.close((AutoCloseable) store::release);
    }

    @Override
    public boolean isClosed() {
        return isClosed;
    }

    /** Gives access to the underlying {@link LogKV}, for operations that JCache lacks. */
    @Override
    public <T> T unwrap(Class<T> type) {
        return CacheEntry.unwrap(type, this, store.store());
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("the cache manager " + uri + " is closed");
        }
    }
}
