package dev.logkv.jcache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import java.io.Serializable;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Serialization of keys and values, and the handling of entries that cannot be decoded. */
class ValuesTest {

    private static final KeyCodec<String> NAMES = KeyCodec.ofString();

    private final LogKVCachingProvider provider = new LogKVCachingProvider();

    record Order(String article, int pieces) implements Serializable {}

    @AfterEach
    void close() {
        provider.close();
    }

    private <V> Cache<String, V> cache(Codec<V> values) {
        return provider.getCacheManager(URI.create("logkv:memory?logkv.unreadable=fail"), null)
                .createCache("orders", new LogKVConfiguration<>(NAMES, values));
    }

    /** A cache that serializes only its values; its keys have a codec. */
    private Cache<String, Object> serialized() {
        return cache(
                new Serialization(
                        ValuesTest.class.getClassLoader(),
                        /* filter= */ null,
                        /* isForKeys= */ false));
    }

    @Test
    void codecs_takeThePlaceOfSerialization() {
        Cache<String, Long> cache = cache(Codec.ofLong());

        cache.put("ada", 7L);

        byte[] stored = cache.unwrap(Bucket.class).get(NAMES.encode("ada"));
        assertThat(stored).isEqualTo(Codec.ofLong().encode(7L));
        assertThat(cache.get("ada")).isEqualTo(7);
    }

    record Route(String from, String to) implements Serializable {}

    @Test
    void equalKeys_areOneKeyWhateverObjectsTheyAreMadeOf() {
        Cache<Route, Integer> cache =
                provider.getCacheManager().createCache("any", new MutableConfiguration<>());
        String home = "home";

        cache.put(new Route(home, home), 1);

        assertThat(cache.get(new Route(home, "ho".concat("me")))).isEqualTo(1);
    }

    @Test
    void valueOfACodec_isNotTakenForASerializedOne() {
        Cache<String, Object> cache = serialized();
        cache.unwrap(Bucket.class).put(NAMES.encode("ada"), Codec.ofLong().encode(7L));

        assertThatThrownBy(() -> cache.get("ada"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("the cache orders cannot read the value of ada")
                .hasMessageContaining("was the cache written with a codec?");

        cache.put("ada", new Order("tea", 2));
        assertThat(cache.get("ada")).isEqualTo(new Order("tea", 2));
    }

    @Test
    void damagedValue_isReportedAndCanBeRemoved() {
        Cache<String, Object> cache = serialized();
        cache.put("ada", new Order("tea", 2));
        Bucket bucket = cache.unwrap(Bucket.class);
        byte[] whole = requireNonNull(bucket.get(NAMES.encode("ada")));
        bucket.put(NAMES.encode("ada"), Arrays.copyOf(whole, whole.length / 2));

        assertThatThrownBy(() -> cache.get("ada"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("the cache orders cannot read the value of ada")
                .hasMessageContaining("it cannot be deserialized");

        assertThatThrownBy(() -> cache.iterator().next()).isInstanceOf(CacheException.class);

        cache.removeAll();
        assertThat(cache.containsKey("ada")).isFalse();
    }

    @Test
    void valueOfAMissingClass_isReportedWithItsName() {
        Cache<String, Object> cache = serialized();
        cache.put("ada", new Order("tea", 2));
        Bucket bucket = cache.unwrap(Bucket.class);
        String stored = new String(requireNonNull(bucket.get(NAMES.encode("ada"))), ISO_8859_1);
        bucket.put(NAMES.encode("ada"), stored.replace("$Order", "$Ordex").getBytes(ISO_8859_1));

        assertThatThrownBy(() -> cache.get("ada"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("cannot find the class dev.logkv.jcache.ValuesTest$Ordex");
    }

    @Test
    void valueOfAClassThatOnlyTheCallerSees_isRead() throws Exception {
        String path = "/dev/logkv/jcache/ValuesTest$Order.class";
        byte[] order = requireNonNull(ValuesTest.class.getResourceAsStream(path)).readAllBytes();
        byte[] renamed =
                new String(order, ISO_8859_1).replace("$Order", "$Ordey").getBytes(ISO_8859_1);
        ClassLoader callers =
                new ClassLoader(ValuesTest.class.getClassLoader()) {
                    @Override
                    protected Class<?> findClass(String name) {
                        return defineClass(name, renamed, 0, renamed.length);
                    }
                };
        Class<?> type = callers.loadClass("dev.logkv.jcache.ValuesTest$Ordey");
        var constructor = type.getDeclaredConstructor(String.class, int.class);
        constructor.setAccessible(true);
        Object value = constructor.newInstance("tea", 2);
        Cache<String, Object> cache = serialized();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(callers);
        try {
            cache.put("ada", value);

            assertThat(cache.get("ada")).isEqualTo(value);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Test
    void filter_keepsOtherClassesOut() {
        Properties properties = new Properties();
        properties.setProperty(LogKVCachingProvider.SERIAL_FILTER, "java.base/*;!*");
        properties.setProperty(LogKVCachingProvider.UNREADABLE, "fail");
        CacheManager manager = provider.getCacheManager(null, null, properties);
        Cache<Object, Object> cache = manager.createCache("any", new MutableConfiguration<>());
        cache.put("numbers", List.of(4, 11));
        cache.put("order", new Order("tea", 2));

        assertThat(cache.get("numbers")).isEqualTo(List.of(4, 11));
        assertThatThrownBy(() -> cache.get("order"))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("logkv.serial.filter or jdk.serialFilter rejects it");
    }

    @Test
    void valueThatIsNotSerializable_isRefused() {
        Cache<Object, Object> cache =
                provider.getCacheManager().createCache("any", new MutableConfiguration<>());

        assertThatThrownBy(() -> cache.put("thread", Thread.currentThread()))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("cannot store the value of thread")
                .hasMessageContaining("java.lang.Thread is not Serializable");
        assertThat(cache.containsKey("thread")).isFalse();
    }

    @Test
    void typesOfTheConfiguration_areEnforced() {
        @SuppressWarnings({"unchecked", "rawtypes"}) // simulates a careless caller
        Cache<Object, Object> cache =
                (Cache)
                        provider.getCacheManager()
                                .createCache(
                                        "typed",
                                        new MutableConfiguration<String, Long>()
                                                .setTypes(String.class, Long.class));

        assertThatThrownBy(() -> cache.put("one", 1))
                .isInstanceOf(ClassCastException.class)
                .hasMessageContaining(
                        "cannot accept a value of type java.lang.Integer; expected java.lang.Long");
    }
}
