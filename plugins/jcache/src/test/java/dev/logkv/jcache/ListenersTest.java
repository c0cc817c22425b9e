package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryListener;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Listener events that the TCK does not cover. */
class ListenersTest {

    private static final java.time.Duration MINUTE = java.time.Duration.ofMinutes(1);

    private final AtomicReference<Instant> now =
            new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
    private final LogKVCachingProvider provider =
            new LogKVCachingProvider((InstantSource) now::get);
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

    @TempDir private Path directory;

    private interface Listener
            extends CacheEntryCreatedListener<Integer, String>,
                    CacheEntryExpiredListener<Integer, String> {}

    private final class Recorder implements Listener {

        @Override
        public void onCreated(
                Iterable<CacheEntryEvent<? extends Integer, ? extends String>> events) {
            events.forEach(event -> heard.add("created " + event.getValue()));
        }

        @Override
        public void onExpired(
                Iterable<CacheEntryEvent<? extends Integer, ? extends String>> events) {
            events.forEach(event -> heard.add("expired " + event.getOldValue()));
        }
    }

    @AfterEach
    void close() {
        provider.close();
    }

    private static CacheEntryListenerConfiguration<Integer, String> configuration(
            CacheEntryListener<Integer, String> listener, boolean isSynchronous) {
        return new MutableCacheEntryListenerConfiguration<>(
                () -> listener, null, /* isOldValueRequired= */ true, isSynchronous);
    }

    /** Entries of this cache expire after a minute. */
    private LogKVCache<Integer, String> cache() {
        MutableConfiguration<Integer, String> configuration =
                new MutableConfiguration<Integer, String>()
                        .setExpiryPolicyFactory(
                                CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.MINUTES, 1)))
                        .addCacheEntryListenerConfiguration(
                                configuration(new Recorder(), /* isSynchronous= */ true));
        Cache<Integer, String> cache =
                provider.getCacheManager(directory.toUri(), null)
                        .createCache("sessions", configuration);
        return (LogKVCache<Integer, String>) cache;
    }

    private void pass(java.time.Duration time) {
        now.updateAndGet(before -> before.plus(time));
    }

    @Test
    void expiredEntry_isReportedThoughNobodyLooksAtIt() {
        LogKVCache<Integer, String> cache = cache();
        cache.put(1, "ada");
        pass(MINUTE.minusMillis(1));
        cache.expirer().expire();
        assertThat(cache.get(1)).isEqualTo("ada");
        assertThat(heard).containsExactly("created ada");

        pass(java.time.Duration.ofMillis(1));
        assertThat(cache.get(1)).isNull();
        assertThat(cache).isEmpty();
        cache.expirer().expire();

        assertThat(heard).containsExactly("created ada", "expired ada");
        assertThat(cache.unwrap(dev.logkv.Bucket.class).first()).isNull();
    }

    @Test
    void entryThatTakesTheKeyOfAnExpiredOne_comesAfterItsEnd() {
        LogKVCache<Integer, String> cache = cache();
        cache.put(1, "ada");
        pass(MINUTE);

        cache.put(1, "bob");
        cache.expirer().expire();

        assertThat(heard).containsExactly("created ada", "expired ada", "created bob");
        assertThat(cache.get(1)).isEqualTo("bob");
    }

    @Test
    void entryThatExpiresWhileTheCacheIsClosed_isReportedAfterwards() {
        cache().put(1, "ada");
        provider.close();
        pass(MINUTE);

        cache().expirer().expire();

        assertThat(heard).containsExactly("created ada", "expired ada");
    }

    @Test
    void expiredEntryWhoseKeyCannotBeRead_doesNotStayForEver() {
        cache().put(1, "ada");
        provider.close();
        pass(MINUTE);

        try (Warnings warnings = new Warnings()) {
            var withCodecs = new LogKVConfiguration<>(KeyCodec.ofInt(), Codec.ofString());
            Cache<Integer, String> cache =
                    provider.getCacheManager(directory.toUri(), null)
                            .createCache("sessions", withCodecs);
            ((LogKVCache<Integer, String>) cache).expirer().expire();

            assertThat(cache.unwrap(dev.logkv.Bucket.class).first()).isNull();
            assertThat(warnings.lines()).isNotEmpty();
        }
    }

    @Test
    void manyExpiredEntries_allGo() {
        LogKVCache<Integer, String> cache = cache();
        IntStream.range(0, 1_000).forEach(key -> cache.put(key, "ada"));
        pass(MINUTE);

        cache.expirer().expire();

        assertThat(heard).hasSize(2_000);
        assertThat(cache.unwrap(dev.logkv.Bucket.class).first()).isNull();
    }

    @Test
    @Timeout(60)
    void asynchronousListener_hearsEventsInOrder() throws Exception {
        LogKVCache<Integer, String> cache = cache();
        BlockingQueue<String> later = new LinkedBlockingQueue<>();
        CacheEntryCreatedListener<Integer, String> listener =
                events -> events.forEach(event -> later.add(event.getValue()));
        cache.registerCacheEntryListener(configuration(listener, /* isSynchronous= */ false));
        List<String> names = Stream.of("ada", "bob", "cyd", "dan").toList();

        names.forEach(name -> cache.put(names.indexOf(name), name));

        for (String name : names) {
            assertThat(later.take()).isEqualTo(name);
        }
    }
}
