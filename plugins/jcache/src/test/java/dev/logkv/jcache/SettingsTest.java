package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings in a manager's URI, its properties and a settings file. */
class SettingsTest {

    private static final Instant NOW = Instant.parse("2200-01-01T00:00:00Z");

    private final LogKVCachingProvider provider =
            new LogKVCachingProvider(InstantSource.fixed(NOW));

    @TempDir private Path directory;

    @AfterEach
    void close() {
        provider.close();
    }

    private CacheManager restart(String query) {
        provider.close();
        return provider.getCacheManager(URI.create(directory.toUri() + "?" + query), null);
    }

    private static Cache<Object, Object> cache(CacheManager manager, String name) {
        return manager.createCache(name, new MutableConfiguration<>());
    }

    private static @Nullable Instant expiryOfAPut(Cache<Object, Object> cache) {
        cache.put("k", "v");
        return requireNonNull(cache.unwrap(Bucket.class).first()).expiry();
    }

    private static long memoryBudget(CacheManager manager) {
        return manager.unwrap(LogKV.class).stats().memoryBudget();
    }

    @Test
    void version_emptiesACacheWhenItChanges() {
        cache(restart("logkv.version=1.0+build%2F7"), "c").put("k", "v");

        assertThat(cache(restart("logkv.version=1.0%2Bbuild/7"), "c").get("k")).isEqualTo("v");
        assertThat(cache(restart("logkv.version=1.1"), "c")).isEmpty();

        cache(restart("logkv.version=1.1"), "c").put("k", "v");
        assertThat(cache(restart(""), "c")).isEmpty();
    }

    @Test
    void otherVersion_isRefusedWhileTheCacheIsOpen() {
        Cache<Object, Object> first = cache(restart("logkv.version=1"), "c");
        CacheManager second =
                provider.getCacheManager(URI.create(directory.toUri() + "?logkv.version=2"), null);
        first.put("k", "v");

        assertThatThrownBy(() -> cache(second, "c"))
                .hasMessageContaining("is open in another manager");
        assertThatThrownBy(() -> cache(second, "c"))
                .hasMessageContaining("is open in another manager");
        assertThat(first.get("k")).isEqualTo("v");

        first.close();
        assertThat(cache(second, "c")).isEmpty();
    }

    @Test
    void uriOfAManager_findsItAndFitsIntoAJmxName() throws JMException {
        CacheManager manager =
                restart("logkv.max.bytes=16MB&logkv.serial.filter=*&logkv.statistics=true");
        cache(manager, "c");

        assertThat(provider.getCacheManager(manager.getURI(), null)).isSameAs(manager);
        String asMicrometerDoes = manager.getURI().toString().replace(':', '.');
        assertThat(
                        ManagementFactory.getPlatformMBeanServer()
                                .isRegistered(
                                        new ObjectName(
                                                "javax.cache:type=CacheStatistics,Cache=c,CacheManager="
                                                        + asMicrometerDoes)))
                .isTrue();
    }

    @Test
    void uriOfAClosedManager_opensItWithItsSettings() {
        CacheManager manager = restart("logkv.version=7");
        cache(manager, "c").put("k", "v");
        manager.close();

        assertThat(cache(provider.getCacheManager(manager.getURI(), null), "c").get("k"))
                .isEqualTo("v");
        assertThatThrownBy(() -> provider.getCacheManager(URI.create("file:caches#unknown"), null))
                .hasMessageContaining("a digest in place of its settings");
    }

    @Test
    void startEmpty_emptiesACacheOnceForEachManager() {
        cache(restart(""), "c").put("old", "v");

        CacheManager manager = restart("logkv.start.empty=true");
        Cache<Object, Object> cache = cache(manager, "c");
        cache.put("new", "v");
        cache.close();

        assertThat(cache(manager, "c")).extracting(Cache.Entry::getKey).containsExactly("new");
        assertThat(cache(restart("logkv.start.empty=true"), "c")).isEmpty();
    }

    @Test
    void expiry_isTheDefaultOfCachesWithoutAPolicy() {
        CacheManager manager =
                restart(
                        "logkv.expiry=10m&logkv.cache.a.b.expiry=PT1H&logkv.cache.eternal.expiry=none");

        assertThat(expiryOfAPut(cache(manager, "plain"))).isEqualTo(NOW.plusSeconds(600));
        assertThat(expiryOfAPut(cache(manager, "a.b"))).isEqualTo(NOW.plusSeconds(3_600));
        assertThat(expiryOfAPut(cache(manager, "eternal"))).isNull();
        assertThat(expiryOfAPut(cache(manager, "shop.default-update-timestamps-region"))).isNull();
        var eternal =
                new MutableConfiguration<>()
                        .setExpiryPolicyFactory(
                                FactoryBuilder.factoryOf(EternalExpiryPolicy.class));
        assertThat(expiryOfAPut(manager.createCache("by class", eternal)))
                .isEqualTo(NOW.plusSeconds(600));
        var own =
                new MutableConfiguration<>()
                        .setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(Duration.ONE_MINUTE));
        assertThat(expiryOfAPut(manager.createCache("own", own))).isEqualTo(NOW.plusSeconds(60));
    }

    @Test
    void overrideForACacheThatIsNeverCreated_isLogged() {
        try (Warnings warnings = new Warnings()) {
            cache(restart("logkv.cache.oders.expiry=1h"), "orders");
            provider.close();

            assertThat(warnings.lines())
                    .containsExactly(
                            "the settings logkv.cache.oders.* had no effect; the created caches were [orders]");
        }
    }

    @Test
    void filterInTheUri_namesTheClassThatItRejects() {
        Cache<Object, Object> cache =
                cache(restart("logkv.unreadable=fail&logkv.serial.filter=java.base/*;!*"), "c");
        cache.put("k", List.of(new Timestamp(0)));

        assertThatThrownBy(() -> cache.get("k"))
                .hasMessageContaining("rejects it: java.sql.Timestamp");
    }

    @ParameterizedTest
    @CsvSource({
        "logkv.max.byte=1GB, logkv.max.byte is not a setting",
        "version=1, version is not a setting",
        "logkv.cache.c.memory.bytes=1GB, is not a setting",
        "logkv.max.bytes=10000, at least 1MB",
        "logkv.max.bytes=1.5GB, a number of bytes",
        "logkv.max.bytes=99999999999TB, a number of bytes",
        "logkv.cache.c.expiry=600, logkv.cache.c.expiry is 600: must be a positive duration",
        "logkv.expiry=0s, a positive duration",
        "logkv.unreadable=true, must be miss or fail",
        "logkv.start.empty=yes, must be true or false",
        "logkv.start.empty, has no value",
        "logkv.version=, changes with each release",
        "logkv.version=@project.version@, placeholders are not expanded",
        "logkv.version=1&logkv.version=2, is set twice"
    })
    void badSettingInTheUri_isRefusedBeforeAnythingIsCreated(String query, String message) {
        assertThatThrownBy(() -> restart(query))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining(message);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void propertyThatIsNotText_isUsedOrRefused() {
        Properties properties = new Properties();
        properties.put("logkv.memory.bytes", 8 << 20);
        assertThat(memoryBudget(provider.getCacheManager(null, null, properties)))
                .isEqualTo(8 << 20);

        URI overriding = URI.create("logkv:memory?logkv.memory.bytes=16MB");
        assertThat(memoryBudget(provider.getCacheManager(overriding, null, properties)))
                .isEqualTo(16 << 20);

        properties.put("logkv.version", new Object());
        assertThatThrownBy(() -> provider.getCacheManager(directory.toUri(), null, properties))
                .hasMessage("logkv.version is a java.lang.Object: must be text");
    }

    @Test
    void relativeUri_namesADirectoryBelowTheWorkingDirectory() {
        assertThat(StoreAddress.of(URI.create("file:my%20caches?logkv.version=1")))
                .isEqualTo(new StoreAddress(Path.of("my caches"), Map.of("logkv.version", "1")));
    }

    @Test
    void settingsFile_isReadFromADirectoryOrAJar() throws IOException {
        Path caches = directory.resolve("caches");
        String text =
                "\uFEFFlogkv.directory = %s \r\nlogkv.memory.bytes = 8MB \r\n"
                        .formatted(caches.toString().replace('\\', '/'));
        Path file = Files.writeString(directory.resolve("cache.properties"), text);
        Path jar = directory.resolve("shop.jar");
        try (FileSystem archive = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
            Files.copy(file, archive.getPath("cache.properties"));
        }

        for (URI uri :
                List.of(file.toUri(), URI.create("jar:" + jar.toUri() + "!/cache.properties"))) {
            try (CacheManager manager = provider.getCacheManager(uri, null)) {
                assertThat(memoryBudget(manager)).isEqualTo(8 << 20);
            }
        }
        assertThat(caches).isNotEmptyDirectory();
    }

    @Test
    void directoryInASettingsFile_mayBeAUri() throws IOException {
        Path file = directory.resolve("cache.properties");

        Files.writeString(file, "logkv.directory=" + directory.toUri());
        assertThat(StoreAddress.of(file.toUri()).directory()).isEqualTo(directory);
        Files.writeString(file, "logkv.directory=logkv:memory/orders");
        assertThat(StoreAddress.of(file.toUri()).directory()).isNull();
    }

    @Test
    void settingsFileThatIsMissingOrHasNoDirectory_isRefused() throws IOException {
        Path file = directory.resolve("cache.properties");
        assertThatThrownBy(() -> provider.getCacheManager(file.toUri(), null))
                .hasMessageContaining("cannot read the settings file");

        Files.writeString(file, "logkv.expiry=1h");
        assertThatThrownBy(() -> provider.getCacheManager(file.toUri(), null))
                .hasMessageContaining("needs logkv.directory");
    }

    @Test
    void cacheOfANewerLayout_isRefusedAndCanBeDestroyed() {
        CacheManager manager = restart("");
        manager.unwrap(LogKV.class)
                .put("logkv.jcache/c".getBytes(StandardCharsets.UTF_8), new byte[] {3});

        assertThatThrownBy(() -> cache(manager, "c")).hasMessageContaining("has layout 3");
        manager.destroyCache("c");
        assertThat(cache(manager, "c")).isEmpty();
    }
}
