package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.build.Effort;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Caches with {@code logkv.max.bytes}. */
@Tag("slow")
class SizeBoundTest {

    private static final int MB = 1 << 20;

    /** The amount to write, as a multiple of the bound. */
    private static final int FILLS = Effort.of(5, 10);

    /** The number of random changes per thread. */
    private static final int CHANGES = Effort.of(1_500, 3_000);

    /** With its key of 4 bytes and the overhead, an entry with this value counts 1,024 bytes. */
    private static final byte[] VALUE = new byte[988];

    private final LogKVCachingProvider provider = new LogKVCachingProvider();

    @TempDir private Path directory;

    @AfterEach
    void close() {
        provider.close();
    }

    private static MutableConfiguration<Integer, byte[]> coded() {
        return new LogKVConfiguration<>(KeyCodec.ofInt(), KeyCodec.ofBytes());
    }

    private Cache<Integer, byte[]> restart(
            String bound, MutableConfiguration<Integer, byte[]> configuration) {
        provider.close();
        return provider.getCacheManager(
                        URI.create(directory.toUri() + "?logkv.max.bytes=" + bound), null)
                .createCache("bounded", configuration);
    }

    private Cache<Integer, byte[]> oneMegabyte(
            MutableConfiguration<Integer, byte[]> configuration) {
        return provider.getCacheManager(URI.create("logkv:memory?logkv.max.bytes=1MB"), null)
                .createCache("bounded", configuration);
    }

    private static long bytes(Bucket bucket) {
        long bytes = 0;
        try (Cursor cursor = bucket.scan(Range.all())) {
            while (cursor.next()) {
                bytes += cursor.key().length + cursor.value().length + 32;
            }
        }
        return bytes;
    }

    private static long bytes(Cache<?, ?> cache) {
        return bytes(cache.unwrap(Bucket.class));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 0x9e3779b9})
    void manyTimesTheBound_keepsHotAndNewEntries(int stride) throws JMException {
        Cache<Integer, byte[]> cache = oneMegabyte(coded().setStatisticsEnabled(true));
        int hot = 100;
        int count = FILLS * 1024;

        for (int i = 0; i < count; i++) {
            cache.put(i * stride, VALUE);
            assertThat(cache.containsKey(i * stride)).isTrue();
            assertThat(cache.get((i % hot) * stride)).isNotNull();
        }

        long bytes = bytes(cache);
        assertThat(bytes).isBetween(MB * 9L / 10, (long) MB);
        assertThat(
                        IntStream.range(hot, count / 2)
                                .filter(i -> cache.containsKey(i * stride))
                                .count())
                .isLessThan(20);
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        ObjectName statistics =
                server.queryNames(new ObjectName("javax.cache:Cache=bounded,*"), null)
                        .iterator()
                        .next();
        assertThat(server.getAttribute(statistics, "CacheEvictions"))
                .isEqualTo(count - bytes / 1024);
    }

    @Test
    void overwritesRemovalsAndClears_evictNothingBelowTheBound() {
        Cache<Integer, byte[]> cache = oneMegabyte(coded());
        for (int round = 0; round < 6; round++) {
            IntStream.range(0, 900).forEach(key -> cache.put(key, VALUE));
            assertThat(cache).hasSize(900);
            switch (round % 3) {
                case 0 -> cache.clear();
                case 1 -> cache.removeAll();
                default -> {}
            }
        }
    }

    @Test
    void entryLargerThanTheBound_replacesItsKeyOnly() {
        Cache<Integer, byte[]> cache = oneMegabyte(coded());
        cache.put(1, VALUE);
        cache.put(2, VALUE);

        cache.put(1, new byte[2 * MB]);

        assertThat(cache).extracting(Cache.Entry::getKey).containsExactly(2);
    }

    @Test
    void restartWithASmallerBound_evictsAtOnce() {
        Cache<Integer, byte[]> unbounded = restart("none", coded());
        IntStream.range(0, 4 * 1024).forEach(key -> unbounded.put(key, VALUE));

        assertThat(bytes(restart("8MB", coded()))).isEqualTo(4 * MB);
        assertThat(bytes(restart("2MB", coded()))).isBetween(MB * 18L / 10, 2L * MB);
    }

    @Test
    void expiryIndex_staysWithinTheBoundToo() {
        CacheEntryExpiredListener<Integer, byte[]> listener = ignored -> {};
        Cache<Integer, byte[]> cache =
                oneMegabyte(
                        coded().setExpiryPolicyFactory(
                                        AccessedExpiryPolicy.factoryOf(Duration.ONE_DAY))
                                .addCacheEntryListenerConfiguration(
                                        new MutableCacheEntryListenerConfiguration<>(
                                                () -> listener, null, false, true)));

        for (int key = 0; key < FILLS * 1024 / 2; key++) {
            cache.put(key, VALUE);
            assertThat(cache.get(0)).isNotNull();
        }

        long entries = bytes(cache) / 1024;
        assertThat(bytes(cache.getCacheManager().unwrap(LogKV.class).bucket("bounded:expiry")))
                .isEqualTo(entries * (Long.BYTES + Integer.BYTES + 32));
    }

    @Test
    void concurrentChanges_neitherExceedTheBoundNorShrinkIt() {
        Cache<Integer, byte[]> cache = oneMegabyte(coded());

        IntStream.range(0, 4).parallel().forEach(seed -> changeAtRandom(cache, new Random(seed)));

        assertThat(bytes(cache)).isLessThanOrEqualTo(MB);
        IntStream.range(0, 4_000).forEach(key -> cache.put(key, VALUE));
        assertThat(bytes(cache)).isBetween(MB * 9L / 10, (long) MB);
    }

    private static void changeAtRandom(Cache<Integer, byte[]> cache, Random random) {
        for (int step = 0; step < CHANGES; step++) {
            int key = random.nextInt(2_000);
            if (random.nextInt(2_000) == 0) {
                cache.clear();
            } else if (random.nextInt(4) == 0) {
                cache.remove(key);
            } else {
                cache.put(key, new byte[random.nextInt(4_000)]);
            }
        }
    }

    @Test
    void usage_forgetsExpiredBytesWithinAnInterval() {
        Usage usage = new Usage();
        usage.add(7, Content.NEVER);
        for (long expiry = 0; expiry < 100_000; expiry++) {
            usage.add(1, expiry);
        }
        usage.subtract(1, 99_999);

        assertThat(usage.bytes(50_000)).isBetween(7 + 49_998L, 7 + 50_100L);
        usage.subtract(1, 10);
        assertThat(usage.bytes(200_000)).isEqualTo(7);
    }
}
