package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Caches with several pages of entries, and with concurrent entry processors. */
class ManyEntriesTest {

    private final LogKVCachingProvider provider = new LogKVCachingProvider();

    private Cache<Integer, Integer> cache;

    @BeforeEach
    void open() {
        cache =
                provider.getCacheManager()
                        .createCache("numbers", new MutableConfiguration<Integer, Integer>());
    }

    @AfterEach
    void close() {
        provider.close();
    }

    @Test
    void iterator_showsEveryEntryOnce() {
        cache.putAll(numbers(1_000));

        Set<Integer> seen = new HashSet<>();
        for (Cache.Entry<Integer, Integer> entry : cache) {
            assertThat(seen.add(entry.getKey())).isTrue();
        }

        assertThat(seen).hasSize(1_000);
    }

    @Test
    void removeAll_leavesNothing() {
        cache.putAll(numbers(1_000));

        cache.removeAll();

        assertThat(cache).isEmpty();
    }

    @Test
    void entryProcessors_haveAnEntryForThemselves() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<?> done :
                    IntStream.range(0, 8)
                            .mapToObj(ignored -> threads.submit(this::count))
                            .toList()) {
                done.get();
            }
        }

        assertThat(cache.get(0)).isEqualTo(8 * 500);
    }

    private void count() {
        for (int i = 0; i < 500; i++) {
            cache.invoke(
                    0,
                    (entry, ignored) -> {
                        entry.setValue(entry.exists() ? entry.getValue() + 1 : 1);
                        return null;
                    });
        }
    }

    private static Map<Integer, Integer> numbers(int count) {
        return IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(Function.identity(), Function.identity()));
    }
}
