package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.integration.CompletionListener;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorException;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/**
 * A JCache {@link Cache} backed by one bucket. Thread-safe.
 *
 * <p>Methods that change an entry are atomic across all users of the cache. The writer, the loader
 * and synchronous listeners are called with the key's lock held.
 */
final class LogKVCache<K, V> implements Cache<K, V> {

    private final LogKVCacheManager manager;
    private final String name;
    private final SharedCache shared;
    private final Content content;
    private final Entries<K, V> entries;
    private final Expirer expirer;
    private final Listeners<K, V> listeners;
    private final ExpiryPolicy expiryPolicy;
    private final External<K, V> external;
    private final Loading<K, V> loading;
    private final Changes<K, V> changes;
    private final BulkChanges<K, V> bulk;
    private final Statistics statistics = new Statistics();
    private final Beans beans = new Beans(this);
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile boolean hasEntered;

    /** Runs asynchronous listeners and the {@link Expirer}. */
    private final ScheduledExecutorService worker;

    /** Guarded by this. */
    private final LogKVConfiguration<K, V> configuration;

    /**
     * Creates a cache, which is usable after {@link #begin}.
     *
     * @param configuration the configuration, which this cache keeps and modifies without copying
     *     it
     */
    LogKVCache(
            LogKVCacheManager manager,
            String name,
            LogKVConfiguration<K, V> configuration,
            SharedCache shared,
            Settings.OfCache settings,
            InstantSource clock) {
        this.manager = manager;
        this.name = name;
        this.configuration = configuration;
        this.shared = shared;
        this.content = shared.content();
        this.worker =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofVirtual().name("logkv-cache-" + name).factory());
        this.listeners = new Listeners<>(worker);
        this.expiryPolicy = Configurations.expiryPolicy(configuration, settings);
        this.external = new External<>(configuration);
        this.entries =
                new Entries<>(
                        this,
                        content,
                        new Keys<>(
                                name,
                                configuration.getKeyType(),
                                configuration.keyCodec(),
                                content),
                        new Values<>(
                                name,
                                configuration.getValueType(),
                                configuration.valueCodec(),
                                settings.isUnreadableMiss()),
                        new Expiry(expiryPolicy),
                        listeners,
                        statistics,
                        clock);
        this.loading = new Loading<>(entries, external);
        this.changes = new Changes<>(external, statistics);
        this.bulk = new BulkChanges<>(entries, changes);
        this.expirer = new Expirer(content, entries, clock);
    }

    /**
     * Prepares the stored entries, and enables the configured listeners and MBeans. Called once.
     */
    void begin(Settings.OfCache settings) {
        shared.enter(settings, new KeyMigration<>(content, entries.keys())::run);
        hasEntered = true;
        entries.keys().warnOfForeignKeys();
        if (content.bucket().first() == null) {
            entries.values().startEmpty();
        }
        CompleteConfiguration<K, V> initial = configuration();
        initial.getCacheEntryListenerConfigurations().forEach(listeners::register);
        expirer.begin(listeners, worker);
        enableStatistics(initial.isStatisticsEnabled());
        enableManagement(initial.isManagementEnabled());
    }

    @Override
    public @Nullable V get(K key) {
        checkOpen();
        checkKey(key);
        long start = statistics.start();
        V value = entries.get(key);
        statistics.countGet(value != null, start);
        return value == null && external.isReadThrough() ? loading.load(key) : value;
    }

    @Override
    public Map<K, V> getAll(Set<? extends K> keys) {
        checkOpen();
        keys.forEach(this::checkKey);
        Map<K, V> found = new HashMap<>();
        Set<K> missing = new HashSet<>();
        for (K key : keys) {
            long start = statistics.start();
            V value = entries.get(key);
            statistics.countGet(value != null, start);
            if (value == null) {
                missing.add(key);
            } else {
                found.put(key, value);
            }
        }
        if (external.isReadThrough() && !missing.isEmpty()) {
            found.putAll(loading.load(missing, /* isReplacing= */ false));
        }
        return found;
    }

    @Override
    public boolean containsKey(K key) {
        checkOpen();
        checkKey(key);
        return entries.contains(key);
    }

    @Override
    public void loadAll(
            Set<? extends K> keys,
            boolean replaceExistingValues,
            @Nullable CompletionListener completionListener) {
        checkOpen();
        keys.forEach(this::checkKey);
        loading.start(new HashSet<>(keys), replaceExistingValues, completionListener);
    }

    @Override
    public void put(K key, V value) {
        checkOpen();
        checkEntry(key, value);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            changes.put(slot, value, start);
        }
    }

    @Override
    public @Nullable V getAndPut(K key, V value) {
        checkOpen();
        checkEntry(key, value);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            V old = slot.value();
            statistics.countGet(old != null, start);
            changes.put(slot, value, start);
            return old;
        }
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> map) {
        checkOpen();
        map.forEach(this::checkEntry);
        bulk.putAll(map);
    }

    @Override
    public boolean putIfAbsent(K key, V value) {
        checkOpen();
        checkEntry(key, value);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            boolean isPresent = slot.isPresent();
            statistics.countGet(isPresent, start);
            if (!isPresent) {
                changes.put(slot, value, start);
            }
            return !isPresent;
        }
    }

    @Override
    public boolean remove(K key) {
        checkOpen();
        checkKey(key);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            return changes.remove(slot, start);
        }
    }

    @Override
    public boolean remove(K key, V oldValue) {
        checkOpen();
        checkEntry(key, oldValue);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            return isStill(slot, oldValue, start) && changes.remove(slot, start);
        }
    }

    /**
     * Whether the entry has the expected value. A mismatch counts as an access for the expiry
     * policy.
     */
    private boolean isStill(Slot<K, V> slot, V expected, long start) {
        V value = slot.value();
        statistics.countGet(value != null, start);
        boolean isEqual = Objects.deepEquals(value, expected);
        if (value != null && !isEqual) {
            slot.access();
        }
        return isEqual;
    }

    @Override
    public @Nullable V getAndRemove(K key) {
        checkOpen();
        checkKey(key);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            V old = slot.value();
            statistics.countGet(old != null, start);
            changes.remove(slot, start);
            return old;
        }
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        checkOpen();
        checkEntry(key, oldValue);
        checkEntry(key, newValue);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            boolean isExpected = isStill(slot, oldValue, start);
            if (isExpected) {
                changes.put(slot, newValue, start);
            }
            return isExpected;
        }
    }

    @Override
    public boolean replace(K key, V value) {
        checkOpen();
        checkEntry(key, value);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            boolean isPresent = slot.isPresent();
            statistics.countGet(isPresent, start);
            if (isPresent) {
                changes.put(slot, value, start);
            }
            return isPresent;
        }
    }

    @Override
    public @Nullable V getAndReplace(K key, V value) {
        checkOpen();
        checkEntry(key, value);
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            V old = slot.value();
            statistics.countGet(old != null, start);
            if (old != null) {
                changes.put(slot, value, start);
            }
            return old;
        }
    }

    @Override
    public void removeAll(Set<? extends K> keys) {
        checkOpen();
        keys.forEach(this::checkKey);
        bulk.removeAll(keys);
    }

    @Override
    public void removeAll() {
        checkOpen();
        bulk.removeAll();
    }

    @Override
    public void clear() {
        checkOpen();
        content.clear();
    }

    @Override
    public <T> @Nullable T invoke(
            K key, EntryProcessor<K, V, T> entryProcessor, @Nullable Object... arguments) {
        checkOpen();
        checkKey(key);
        requireNonNull(entryProcessor, "entryProcessor");
        long start = statistics.start();
        try (Slot<K, V> slot = entries.open(key)) {
            statistics.countGet(slot.isPresent(), start);
            return new ProcessedEntry<>(slot, entries.values(), changes)
                    .process(entryProcessor, arguments, start);
        }
    }

    @Override
    public <T> Map<K, EntryProcessorResult<T>> invokeAll(
            Set<? extends K> keys,
            EntryProcessor<K, V, T> entryProcessor,
            @Nullable Object... arguments) {
        checkOpen();
        keys.forEach(this::checkKey);
        requireNonNull(entryProcessor, "entryProcessor");
        Map<K, EntryProcessorResult<T>> results = new HashMap<>();
        for (K key : keys) {
            try {
                T result = invoke(key, entryProcessor, arguments);
                if (result != null) {
                    results.put(key, () -> result);
                }
            } catch (RuntimeException e) {
                EntryProcessorException failure = ProcessedEntry.failure(e);
                results.put(
                        key,
                        () -> {
                            throw failure;
                        });
            }
        }
        return results;
    }

    /**
     * Returns a weakly consistent iterator: it reads in pages, and may or may not reflect
     * concurrent writes.
     */
    @Override
    public Iterator<Cache.Entry<K, V>> iterator() {
        checkOpen();
        return new EntryIterator<>(entries, changes, bulk, this::checkOpen);
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public CacheManager getCacheManager() {
        return manager;
    }

    /** Returns a copy of the configuration, so changes to the result do not affect this cache. */
    @Override
    public <C extends Configuration<K, V>> C getConfiguration(Class<C> type) {
        return CacheEntry.unwrap(type, configuration());
    }

    /** Returns a copy of the current configuration. */
    synchronized CompleteConfiguration<K, V> configuration() {
        return new LogKVConfiguration<>(
                configuration, configuration.keyCodec(), configuration.valueCodec());
    }

    @Override
    public void registerCacheEntryListener(CacheEntryListenerConfiguration<K, V> listener) {
        checkOpen();
        synchronized (this) {
            configuration.addCacheEntryListenerConfiguration(listener);
        }
        listeners.register(listener);
        expirer.begin(listeners, worker);
    }

    @Override
    public void deregisterCacheEntryListener(CacheEntryListenerConfiguration<K, V> listener) {
        checkOpen();
        synchronized (this) {
            configuration.removeCacheEntryListenerConfiguration(listener);
        }
        listeners.deregister(listener);
    }

    void enableStatistics(boolean isEnabled) {
        synchronized (this) {
            configuration.setStatisticsEnabled(isEnabled);
        }
        statistics.enable(isEnabled);
        beans.show(Beans.STATISTICS, statistics, isEnabled);
    }

    void enableManagement(boolean isEnabled) {
        synchronized (this) {
            configuration.setManagementEnabled(isEnabled);
        }
        beans.show(Beans.CONFIGURATION, new ConfigurationBean(this), isEnabled);
    }

    Expirer expirer() {
        return expirer;
    }

    /** Closes the cache. Its entries persist unless the store is in memory. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            if (hasEntered) {
                shared.leave();
            }
            manager.forget(this);
            worker.shutdown();
            beans.close();
            listeners.close();
            external.close();
            Closing.close(expiryPolicy);
        }
    }

    @Override
    public boolean isClosed() {
        return isClosed.get();
    }

    /** Gives access to the cache's {@link Bucket}, for operations that JCache lacks. */
    @Override
    public <T> T unwrap(Class<T> type) {
        return CacheEntry.unwrap(type, this, content.bucket());
    }

    private void checkOpen() {
        if (isClosed()) {
            throw new IllegalStateException("the cache " + name + " is closed");
        }
    }

    private void checkKey(K key) {
        entries.keys().check(key);
    }

    private void checkEntry(K key, V value) {
        entries.keys().check(key);
        entries.values().check(value);
    }
}
