package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.build.GoldenArchive;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keys of every kind are found in each layout of docs/format/jcache.md. {@link #main} wrote layout
 * 1 with the classes of release 0.1.1, and layout 2 with the first build that had it: never change
 * what it writes.
 */
class LayoutTest {

    private record Sku(String name, int size, DayOfWeek day) implements Serializable {}

    private static final List<Object> KEYS =
            List.of(
                    "text",
                    7L,
                    new UUID(1, 2),
                    DayOfWeek.MONDAY,
                    1.5,
                    new BigDecimal("1.50"),
                    LocalDate.of(2026, 3, 1),
                    new Sku("shirt", 42, DayOfWeek.FRIDAY),
                    new String[] {"a", null},
                    new byte[] {1, 2},
                    List.of(1, 2),
                    Set.of("a", "b", "c"),
                    Map.of("a", Set.of(1L), "b", List.of()));

    /** Layout 1 stored a key of this length directly. */
    private static final String LONG_KEY = "k".repeat(65_530);

    /** Writes the archive named by the argument. */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createTempDirectory("golden");
        try (LogKVCachingProvider provider = new LogKVCachingProvider()) {
            CacheManager manager = provider.getCacheManager(directory.toUri(), null);
            Cache<Object, Object> keys = manager.createCache("keys", new MutableConfiguration<>());
            KEYS.forEach(key -> keys.put(key, KEYS.indexOf(key)));
            manager.createCache("long", coded()).put(LONG_KEY, 1L);
            manager.createCache("watched", watched(new ArrayList<>())).put(List.of(1), "v");
            Cache<Object, Object> twins =
                    manager.createCache("twins", new MutableConfiguration<>());
            twins.put(Set.of(1), "same");
            twins.put(new HashSet<>(Set.of(1)), "same");
            twins.put(List.of(1), "first");
            twins.put(new ArrayList<>(List.of(1)), "second");
            twins.put(new LinkedList<>(List.of(1)), "third");
        }
        GoldenArchive.pack(directory, Path.of(args[0]));
    }

    private static MutableConfiguration<String, Long> coded() {
        return new LogKVConfiguration<>(KeyCodec.ofString(), Codec.ofLong());
    }

    private static MutableConfiguration<Object, Object> watched(List<Object> expiredKeys) {
        CacheEntryExpiredListener<Object, Object> listener =
                events -> events.forEach(event -> expiredKeys.add(event.getKey()));
        return new MutableConfiguration<>()
                .setExpiryPolicyFactory(
                        CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.DAYS, 36_500)))
                .addCacheEntryListenerConfiguration(
                        new MutableCacheEntryListenerConfiguration<>(
                                () -> listener, null, true, true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys-layout-1.zip", "keys-layout-2.zip"})
    void everyKey_isFoundAtTheFirstAndTheSecondStart(String archive, @TempDir Path directory)
            throws IOException {
        GoldenArchive.unpack(archive, directory);
        for (int start = 0; start < 2; start++) {
            try (LogKVCachingProvider provider = new LogKVCachingProvider()) {
                CacheManager manager = provider.getCacheManager(directory.toUri(), null);
                Cache<Object, Object> keys =
                        manager.createCache("keys", new MutableConfiguration<>());

                assertThat(keys).hasSameSizeAs(KEYS);
                assertThat(KEYS)
                        .allSatisfy(key -> assertThat(keys.get(key)).isEqualTo(KEYS.indexOf(key)));
                assertThat(manager.createCache("long", coded()).get(LONG_KEY)).isEqualTo(1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys-layout-1.zip", "keys-layout-2.zip"})
    void hashedKey_reachesTheExpiryListener(String archive, @TempDir Path directory)
            throws IOException {
        GoldenArchive.unpack(archive, directory);
        List<Object> expired = new ArrayList<>();
        try (LogKVCachingProvider provider =
                new LogKVCachingProvider(() -> Instant.parse("2200-01-01T00:00:00Z"))) {
            Cache<Object, Object> cache =
                    provider.getCacheManager(directory.toUri(), null)
                            .createCache("watched", watched(expired));

            ((LogKVCache<Object, Object>) cache).expirer().expire();

            assertThat(cache.unwrap(Bucket.class).first()).isNull();
            assertThat(expired).containsExactly(List.of(1));
        }
    }

    @Test
    void keysThatAFilterRejects_areFoundByTheirBytesAndMigratedLater(@TempDir Path directory)
            throws IOException {
        GoldenArchive.unpack("keys-layout-1.zip", directory);
        URI filtered = URI.create(directory.toUri() + "?logkv.serial.filter=java.lang.*;!*");
        Object sku = new Sku("shirt", 42, DayOfWeek.FRIDAY);
        try (LogKVCachingProvider provider = new LogKVCachingProvider();
                Warnings warnings = new Warnings()) {
            Cache<Object, Object> keys =
                    provider.getCacheManager(filtered, null)
                            .createCache("keys", new MutableConfiguration<>());

            assertThat(warnings.lines().getFirst()).contains("cannot be migrated");
            assertThat(keys.get(sku)).isEqualTo(KEYS.indexOf(sku));
            assertThat(keys.remove(List.of(1, 2))).isTrue();
            keys.getCacheManager().close();

            keys =
                    provider.getCacheManager(directory.toUri(), null)
                            .createCache("keys", new MutableConfiguration<>());

            assertThat(keys).hasSize(KEYS.size() - 1);
            assertThat(keys.get(new HashSet<>(Set.of("a", "b", "c")))).isNotNull();
        }
    }

    @Test
    void equalKeysOfLayout1_becomeOneEntryUnlessTheirValuesDiffer(@TempDir Path directory)
            throws IOException {
        GoldenArchive.unpack("keys-layout-1.zip", directory);
        try (LogKVCachingProvider provider = new LogKVCachingProvider();
                Warnings warnings = new Warnings()) {
            Cache<Object, Object> twins =
                    provider.getCacheManager(directory.toUri(), null)
                            .createCache("twins", new MutableConfiguration<>());

            assertThat(twins).containsExactly(new CacheEntry<>(Set.of(1), "same"));
            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .contains("different values under equal keys");
        }
    }
}
