package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.build.GoldenArchive;
import dev.logkv.build.Releases;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs and caches of every release work with this build. {@link #main} wrote the caches: never
 * change what it writes.
 */
@Tag("slow")
@Tag("portable")
class ReleasedTest {

    private record Sku(String name, int size) implements Serializable {}

    private static final Duration CENTURY = new Duration(TimeUnit.DAYS, 36_500);
    private static final Map<Object, Object> OBJECTS =
            Map.of(
                    "text",
                    1L,
                    7,
                    "number",
                    new Sku("shirt", 42),
                    new ArrayList<>(List.of("a", "b")));

    /** Writes the archive named by the argument. Run it with the classes of a release. */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createTempDirectory("golden");
        try (LogKVCachingProvider provider = new LogKVCachingProvider()) {
            CacheManager manager = provider.getCacheManager(directory.toUri(), null);
            manager.createCache("serialized", new MutableConfiguration<>()).putAll(OBJECTS);
            manager.createCache("coded", coded()).put("btc", 4411L);
            manager.createCache("lasting", watched(CENTURY, ignored -> {})).put("btc", 1L);
            manager.createCache(
                            "expired", watched(new Duration(TimeUnit.SECONDS, 5), ignored -> {}))
                    .put("btc", 2L);
        }
        GoldenArchive.pack(directory, Path.of(args[0]));
    }

    static List<String> archives() throws IOException {
        return Releases.goldenFiles("caches");
    }

    @ParameterizedTest
    @MethodSource("archives")
    void caches_keepTheirEntriesAndExpiry(String archive, @TempDir Path directory)
            throws IOException {
        GoldenArchive.unpack(archive, directory);
        try (LogKVCachingProvider provider = new LogKVCachingProvider()) {
            CacheManager manager = provider.getCacheManager(directory.toUri(), null);
            Cache<Object, Object> serialized =
                    manager.createCache("serialized", new MutableConfiguration<>());

            assertThat(serialized.getAll(OBJECTS.keySet())).isEqualTo(OBJECTS);
            assertThat(serialized)
                    .extracting(Cache.Entry::getKey)
                    .containsExactlyInAnyOrderElementsOf(OBJECTS.keySet());
            assertThat(manager.createCache("coded", coded()).get("btc")).isEqualTo(4411);
            assertThat(manager.createCache("lasting", watched(CENTURY, ignored -> {})).get("btc"))
                    .isEqualTo(1);

            CompletableFuture<String> heard = new CompletableFuture<>();
            Cache<String, Long> expired =
                    manager.createCache(
                            "expired",
                            watched(
                                    CENTURY,
                                    events ->
                                            events.forEach(e ->
                                                    heard.complete(
                                                            e.getKey() + "=" + e.getOldValue()))));
            assertThat(heard.join()).isEqualTo("btc=2"); // found through the expiry index
            assertThat(expired.get("btc")).isNull();
        }
    }

    private static MutableConfiguration<String, Long> coded() {
        return new LogKVConfiguration<>(KeyCodec.ofString(), Codec.ofLong())
                .setTypes(String.class, Long.class);
    }

    private static MutableConfiguration<String, Long> watched(
            Duration life, CacheEntryExpiredListener<String, Long> listener) {
        return new MutableConfiguration<String, Long>()
                .setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(life))
                .addCacheEntryListenerConfiguration(
                        new MutableCacheEntryListenerConfiguration<>(
                                () -> listener, null, true, true));
    }
}
