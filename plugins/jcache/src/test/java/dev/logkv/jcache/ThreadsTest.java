package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.integration.CacheLoader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Cache operations that run concurrently with an operation in progress on another thread. */
class ThreadsTest {

    private final LogKVCachingProvider provider = new LogKVCachingProvider();

    private @Nullable Cache<String, String> cache;

    @AfterEach
    void close() {
        provider.close();
    }

    private Cache<String, String> create(MutableConfiguration<String, String> configuration) {
        cache =
                provider.getCacheManager()
                        .createCache("names", configuration.setTypes(String.class, String.class));
        return cache;
    }

    @Test
    void entryThatIsReadDuringAClear_doesNotComeBack() {
        Cache<String, String> names =
                create(
                        new MutableConfiguration<String, String>()
                                .setExpiryPolicyFactory(
                                        AccessedExpiryPolicy.factoryOf(
                                                new Duration(TimeUnit.HOURS, 1))));
        names.put("btc", "Satoshi");
        names.put("eth", "Vitalik");

        String read =
                names.invoke(
                        "btc",
                        (entry, ignored) -> {
                            String value = entry.getValue();
                            names.clear();
                            return value;
                        });

        assertThat(read).isEqualTo("Satoshi");
        assertThat(names).isEmpty();
    }

    /** A loader whose result is stale, because another thread removes the key while it loads. */
    private final class SlowLoader implements CacheLoader<String, String> {

        private @Nullable Thread remover;

        @Override
        public @Nullable String load(String key) {
            return loadAll(Set.of(key)).get(key);
        }

        @Override
        public Map<String, String> loadAll(Iterable<? extends String> keys) {
            Thread removing = Thread.ofPlatform().start(() -> requireNonNull(cache).remove("btc"));
            remover = removing;
            while (removing.isAlive() && removing.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            return Map.of("btc", "Satoshi", "ltc", "Charlie");
        }

        void join() throws InterruptedException {
            requireNonNull(remover).join();
        }
    }

    @Test
    void keyThatIsRemovedWhileItIsLoaded_isGone() throws InterruptedException {
        SlowLoader loader = new SlowLoader();
        Cache<String, String> names =
                create(
                        new MutableConfiguration<String, String>()
                                .setReadThrough(true)
                                .setCacheLoaderFactory(() -> loader));

        assertThat(names.getAll(Set.of("btc", "eth"))).containsExactly(Map.entry("btc", "Satoshi"));
        loader.join();

        assertThat(names.containsKey("btc")).isFalse();
        assertThat(names.containsKey("ltc")).isTrue(); // not requested, but stored anyway
    }
}
