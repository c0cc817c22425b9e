package dev.logkv.jcache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Where caches are stored, what survives a restart, and how invalid URIs and corrupt files are
 * reported.
 */
@Tag("slow")
@Tag("portable")
class PersistenceTest {

    private static final MutableConfiguration<String, Long> PRICES =
            new MutableConfiguration<String, Long>().setTypes(String.class, Long.class);

    private final LogKVCachingProvider provider = new LogKVCachingProvider();

    @TempDir private Path directory;

    @AfterEach
    void close() {
        provider.close();
    }

    private CacheManager manager() {
        return provider.getCacheManager(directory.toUri(), null);
    }

    @Test
    void cacheInADirectory_hasItsEntriesAfterARestart() {
        Cache<String, Long> before = manager().createCache("prices", PRICES);
        before.put("btc", 4411L);
        provider.close();

        Cache<String, Long> after = manager().createCache("prices", PRICES);

        assertThat(after).isNotSameAs(before);
        assertThat(after.get("btc")).isEqualTo(4411);
    }

    @Test
    void cacheWithOtherCodecsThanBefore_saysThatItFindsNothing() {
        var withCodecs =
                new LogKVConfiguration<>(KeyCodec.ofString(), Codec.ofLong())
                        .setTypes(String.class, Long.class);
        manager().createCache("coded", withCodecs).put("btc", 4411L);
        manager().createCache("serialized", PRICES).put("btc", 4411L);
        provider.close();

        try (Warnings warnings = new Warnings()) {
            assertThat(manager().createCache("coded", PRICES).get("btc")).isNull();
            assertThat(manager().createCache("serialized", withCodecs).get("btc")).isNull();

            assertThat(warnings.lines())
                    .satisfiesExactly(
                            line ->
                                    assertThat(line)
                                            .startsWith("entries of earlier runs may not be found")
                                            .contains("the cache coded cannot read a key")
                                            .contains("was the cache written with a codec?"),
                            line ->
                                    assertThat(line)
                                            .contains("the cache serialized cannot read a key"));
        }
    }

    @Test
    void cacheWithOtherTypesThanBefore_saysSo() {
        manager().createCache("prices", PRICES).put("btc", 4411L);
        provider.close();

        try (Warnings warnings = new Warnings()) {
            manager()
                    .createCache(
                            "prices",
                            new MutableConfiguration<Integer, Long>()
                                    .setTypes(Integer.class, Long.class));

            assertThat(warnings.lines())
                    .containsExactly(
                            "entries of earlier runs may not be found: the cache prices has keys of type java.lang.String; expected java.lang.Integer");
        }
    }

    @Test
    void expiry_goesOnWhileACacheIsClosed() {
        manager()
                .createCache(
                        "prices",
                        new MutableConfiguration<>(PRICES)
                                .setExpiryPolicyFactory(
                                        CreatedExpiryPolicy.factoryOf(
                                                new Duration(TimeUnit.HOURS, 1))))
                .put("btc", 4411L);
        provider.close();

        Cache<String, Long> eternal = manager().createCache("prices", PRICES);

        assertThat(eternal.get("btc")).isEqualTo(4411);
        assertThat(eternal.unwrap(dev.logkv.Bucket.class).first())
                .satisfies(entry -> assertThat(entry.expiry()).isNotNull());
    }

    @Test
    void managersOfOneDirectory_shareTheirCaches() throws Exception {
        CacheManager first = manager();
        try (URLClassLoader classLoader = new URLClassLoader(new URL[0])) {
            CacheManager second = provider.getCacheManager(directory.toUri(), classLoader);
            Cache<String, Long> written = first.createCache("prices", PRICES);
            Cache<String, Long> read = second.createCache("prices", PRICES);
            written.put("btc", 4411L);

            assertThat(second).isNotSameAs(first);
            assertThat(read.get("btc")).isEqualTo(4411);

            first.close();

            assertThat(written.isClosed()).isTrue();
            assertThat(read.get("btc")).isEqualTo(4411);
        }
    }

    @Test
    void managerOfANewDirectory_isTheSameWhenTheDirectoryIsThere() {
        Path caches = directory.resolve("caches");
        CacheManager manager = provider.getCacheManager(caches.toUri(), null);
        URI later = caches.toUri();

        assertThat(later).isNotEqualTo(manager.getURI());
        assertThat(provider.getCacheManager(later, null)).isSameAs(manager);
    }

    @Test
    void store_isFreeWhenItsLastManagerIsClosed() {
        manager().createCache("prices", PRICES).put("btc", 4411L);

        provider.close();

        try (LogKV store = LogKV.open(directory)) {
            assertThat(store.bucketNames()).containsExactly("prices");
        }
    }

    @Test
    void storeThatIsOpenElsewhere_isRefused() {
        try (LogKV store = LogKV.open(directory)) {
            assertThat(store.bucketNames()).isEmpty();
            assertThatThrownBy(this::manager)
                    .isInstanceOf(CacheException.class)
                    .hasMessageContaining("cannot open the store of the caches")
                    .hasMessageContaining("is already open");
        }
    }

    @Test
    void damagedFile_isNamed() throws IOException {
        MutableConfiguration<String, String> names = new MutableConfiguration<>();
        manager().createCache("names", names).put("btc", "Satoshi");
        manager().unwrap(LogKV.class).flush();
        provider.close();
        damage("Satoshi");

        assertThatThrownBy(() -> manager().createCache("names", names).get("btc"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("is corrupt at offset");
    }

    /** Corrupts a string wherever it occurs in the store's files. */
    private void damage(String text) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String content = Files.readString(file, ISO_8859_1);
                if (content.contains(text)) {
                    Files.writeString(
                            file, content.replace(text, text.toUpperCase(Locale.ROOT)), ISO_8859_1);
                }
            }
        }
    }

    @Test
    void destroyedCache_isGoneForGood() {
        manager().createCache("prices", PRICES).put("btc", 4411L);
        provider.close();

        manager().destroyCache("prices"); // which was not created again

        assertThat(manager().createCache("prices", PRICES)).isEmpty();
    }

    @Test
    void cacheInMemory_endsWhenItIsClosed() {
        CacheManager manager = provider.getCacheManager();
        manager.createCache("prices", PRICES).put("btc", 4411L);
        manager.getCache("prices").close();

        assertThat(manager.createCache("prices", PRICES)).isEmpty();
        assertThat(manager.getURI()).isEqualTo(URI.create("logkv:memory"));
    }

    @Test
    void managersInMemory_haveStoresOfTheirOwn() {
        CacheManager first = provider.getCacheManager(URI.create("logkv:memory/first"), null);
        CacheManager second = provider.getCacheManager(URI.create("logkv:memory/second"), null);
        first.createCache("prices", PRICES).put("btc", 4411L);

        assertThat(second.createCache("prices", PRICES)).isEmpty();
    }

    @Test
    void nameThatTheStoreNeedsItself_isRefused() {
        assertThatThrownBy(() -> manager().createCache("prices:expiry", PRICES))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"prices:expiry\"");
        assertThatThrownBy(() -> manager().createCache("", PRICES))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must not be empty");
    }

    @Test
    void uriThatNamesNoDirectory_isRefused() {
        assertThatThrownBy(() -> provider.getCacheManager(URI.create("caches"), null))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("cannot use the URI caches: must be file:///DIRECTORY");
    }

    @Test
    void badProperty_isRefusedWithItsName() {
        assertThatThrownBy(() -> manager("logkv.memory.bytes", "64 MX"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("logkv.memory.bytes is 64 MX: must be a number of bytes");
        assertThatThrownBy(() -> manager("logkv.memory.bytes", "1000"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("memoryBudget is 1,000 bytes");
        assertThatThrownBy(() -> manager("logkv.compression", "gzip"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("logkv.compression is gzip: must be auto, none, lz4 or zstd");
        assertThatThrownBy(() -> manager("logkv.compression", "Zstd"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("add dev.logkv:logkv-zstd");
        assertThatThrownBy(() -> manager("logkv.serial.filter", "maxdepth=deep"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("logkv.serial.filter is maxdepth=deep");
    }

    @Test
    void unknownProperty_isNamedInTheLog() {
        try (Warnings warnings = new Warnings()) {
            manager("logkv.memory", "64000000").close();
            manager("shop.name", "logkv").close();
            manager("logkv.memory.bytes", "64000000").close();

            assertThat(warnings.lines())
                    .containsExactly(
                            "the property logkv.memory of a cache manager has no effect; the known settings are"
                                    + " logkv.memory.bytes, logkv.compression,"
                                    + " logkv.serial.filter, logkv.max.bytes, logkv.expiry, logkv.unreadable, logkv.version, logkv.start.empty, logkv.statistics");
        }
    }

    private CacheManager manager(String name, String value) {
        Properties properties = new Properties();
        properties.setProperty(name, value);
        return provider.getCacheManager(directory.toUri(), null, properties);
    }
}
