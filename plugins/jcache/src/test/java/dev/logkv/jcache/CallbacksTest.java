package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import javax.cache.integration.CompletionListenerFuture;
import javax.cache.processor.EntryProcessorException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the specification's rules for processors, writers, loaders and listeners that its TCK
 * omits.
 */
@Timeout(60)
class CallbacksTest {

    private final AtomicReference<Instant> now =
            new AtomicReference<>(Instant.parse("2200-01-01T00:00:00Z"));
    private final LogKVCachingProvider provider = new LogKVCachingProvider(now::get);
    private final Database database = new Database();

    private static final class Database
            implements CacheLoader<Object, Object>, CacheWriter<Object, Object> {

        private final Map<Object, Object> rows = new ConcurrentHashMap<>();
        private final AtomicInteger loads = new AtomicInteger();
        private volatile Runnable afterCall = () -> {};

        @Override
        public @Nullable Object load(Object key) {
            loads.incrementAndGet();
            afterCall.run();
            return rows.get(key);
        }

        @Override
        public Map<Object, Object> loadAll(Iterable<?> keys) {
            Map<Object, Object> found = new HashMap<>();
            keys.forEach(key -> found.computeIfAbsent(key, this::load));
            return found;
        }

        @Override
        public void write(Cache.Entry<?, ?> entry) {
            rows.put(entry.getKey(), entry.getValue());
            afterCall.run();
        }

        @Override
        public void writeAll(Collection<Cache.Entry<?, ?>> entries) {
            entries.forEach(this::write);
        }

        @Override
        public void delete(Object key) {
            rows.remove(key);
        }

        @Override
        public void deleteAll(Collection<?> keys) {
            keys.forEach(this::delete);
        }
    }

    @AfterEach
    void close() {
        provider.close();
    }

    private <K, V> Cache<K, V> create(MutableConfiguration<K, V> configuration) {
        return provider.getCacheManager().createCache("c", configuration);
    }

    private Cache<Object, Object> overDatabase() {
        return create(
                new MutableConfiguration<>()
                        .setReadThrough(true)
                        .setCacheLoaderFactory(() -> database)
                        .setWriteThrough(true)
                        .setCacheWriterFactory(() -> database));
    }

    /** Throws as Kotlin code does. */
    @SuppressWarnings("unchecked") // the point of this method
    private static <X extends Exception> Object throwChecked() throws X {
        throw (X) new IOException("offline");
    }

    @Test
    void processorThatReadsAndSets_hasAccessedTheEntry() {
        Cache<String, Integer> cache =
                create(
                        new MutableConfiguration<String, Integer>()
                                .setExpiryPolicyFactory(
                                        AccessedExpiryPolicy.factoryOf(Duration.ONE_MINUTE)));
        cache.put("k", 0);
        now.updateAndGet(time -> time.plusSeconds(50));

        cache.invoke(
                "k",
                (entry, ignored) -> {
                    entry.setValue(entry.getValue() + 1);
                    return null;
                });

        assertThat(requireNonNull(cache.unwrap(Bucket.class).first()).expiry())
                .isEqualTo(requireNonNull(now.get()).plusSeconds(60));
    }

    @Test
    void processorWhoseEntryVanishes_createsIt() {
        Cache<Object, Object> cache = create(new MutableConfiguration<>());
        cache.put("k", "old");
        List<Object> created = new ArrayList<>();
        CacheEntryCreatedListener<Object, Object> listener =
                events -> events.forEach(event -> created.add(event.getValue()));
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, true));

        cache.invoke(
                "k",
                (entry, ignored) -> {
                    cache.clear();
                    entry.setValue("new");
                    return null;
                });

        assertThat(cache.get("k")).isEqualTo("new");
        assertThat(created).containsExactly("new");
    }

    @Test
    void processorThatSetsAnotherType_isRefused() {
        create(new MutableConfiguration<String, Long>().setTypes(String.class, Long.class));
        Cache<String, Object> cache = provider.getCacheManager().getCache("c");

        assertThatThrownBy(() ->
                        cache.invoke(
                                "k",
                                (entry, ignored) -> {
                                    entry.setValue(1);
                                    return null;
                                }))
                .hasCauseInstanceOf(ClassCastException.class);
        assertThat(cache).isEmpty();
    }

    @Test
    void processor_loadsOnceAndStoresWhatWasLoaded() {
        Cache<Object, Object> cache = overDatabase();
        database.rows.put("k", new ArrayList<>(List.of("apple")));

        cache.invoke(
                "absent", (entry, ignored) -> new Object[] {entry.getValue(), entry.getValue()});
        cache.invoke("k", (entry, ignored) -> ((List<?>) entry.getValue()).removeFirst());

        assertThat(cache.get("k")).isEqualTo(List.of("apple"));
        assertThat(database.loads).hasValue(2);
    }

    @Test
    void processorThatRemovesSetsAndRemoves_deletesThroughTheWriter() {
        database.rows.put("k", "row");

        overDatabase()
                .invoke(
                        "k",
                        (entry, ignored) -> {
                            entry.remove();
                            entry.setValue("new");
                            entry.remove();
                            return null;
                        });

        assertThat(database.rows).isEmpty();
    }

    @Test
    void valueThatTheCacheRefuses_doesNotReachTheWriter() {
        Cache<Object, Object> cache = overDatabase();
        cache.put("k", "old");

        assertThatThrownBy(() -> cache.put("k", new Object())).isInstanceOf(CacheException.class);
        assertThatThrownBy(() -> cache.putAll(Map.of("k", new Object(), "other", "new")))
                .isInstanceOf(CacheException.class);

        assertThat(database.rows).isEqualTo(Map.of("k", "old"));
        assertThat(cache.get("k")).isEqualTo("old");
    }

    @Test
    void putDuringAPutAll_reachesWriterAndCacheInTheSameOrder() throws InterruptedException {
        Cache<Object, Object> cache = overDatabase();
        Thread other = Thread.ofPlatform().unstarted(() -> cache.put("k", "second"));
        database.afterCall =
                () -> {
                    database.afterCall = () -> {};
                    other.start();
                    while (other.isAlive() && other.getState() != Thread.State.WAITING) {
                        Thread.onSpinWait();
                    }
                };

        cache.putAll(Map.of("k", "first"));
        other.join();

        assertThat(cache.get("k")).isEqualTo(database.rows.get("k")).isEqualTo("second");
    }

    @Test
    void checkedExceptions_areWrapped() {
        Cache<Object, Object> cache = overDatabase();
        CacheEntryCreatedListener<Object, Object> listener = ignored -> throwChecked();
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, true));
        assertThatThrownBy(() -> cache.put("heard", 1))
                .isInstanceOf(CacheEntryListenerException.class);

        database.afterCall = CallbacksTest::throwChecked;
        CompletionListenerFuture loaded = new CompletionListenerFuture();
        cache.loadAll(Set.of("k"), true, loaded);

        assertThatThrownBy(loaded::get).hasCauseInstanceOf(CacheLoaderException.class);
        assertThatThrownBy(() -> cache.get("k")).isInstanceOf(CacheLoaderException.class);
        assertThatThrownBy(() -> cache.put("k", 1)).isInstanceOf(CacheWriterException.class);
        assertThatThrownBy(() -> cache.invoke("k", (ignored, unused) -> throwChecked()))
                .isInstanceOf(EntryProcessorException.class);
    }

    @Test
    void errorInTheLoader_reachesTheCompletionListener() {
        database.afterCall =
                () -> {
                    throw new NoClassDefFoundError("driver");
                };
        CompletionListenerFuture loaded = new CompletionListenerFuture();

        overDatabase().loadAll(Set.of("k"), true, loaded);

        assertThatThrownBy(loaded::get).hasRootCauseInstanceOf(NoClassDefFoundError.class);
    }

    @Test
    void asynchronousListener_getsWhatWasStored() {
        Cache<List<String>, List<String>> cache = create(new MutableConfiguration<>());
        CompletableFuture<Boolean> changed = new CompletableFuture<>();
        CompletableFuture<String> heard = new CompletableFuture<>();
        CacheEntryCreatedListener<List<String>, List<String>> listener =
                events -> {
                    changed.join();
                    events.forEach(
                            event -> heard.complete(event.getKey() + "=" + event.getValue()));
                };
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, false));
        List<String> list = new ArrayList<>(List.of("apple"));

        cache.put(list, list);
        list.clear();
        changed.complete(true);

        assertThat(heard.join()).isEqualTo("[apple]=[apple]");
    }
}
