package dev.logkv.jcache;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries whose classes another release of the application has changed. */
@Tag("slow")
@Tag("portable")
class ChangedClassTest {

    private static final String FAIL = "?logkv.unreadable=fail";

    private static ClassLoader first;
    private static ClassLoader second;

    private final LogKVCachingProvider provider = new LogKVCachingProvider();

    @TempDir private Path directory;

    @BeforeAll
    static void compile(@TempDir Path sources) throws IOException {
        String source =
                """
                import java.io.Serializable;
                public class Shop {
                    public static class Key implements Serializable {
                        public boolean equals(Object other) { return getClass().isInstance(other); }
                        public int hashCode() { return 0; }
                    }
                    public static class Plain extends Key { int %1$s; }
                    public static class Pinned implements Serializable {
                        static final long serialVersionUID = 1;
                        int %1$s;
                    }
                    public record Item(int %1$s) implements Serializable { public Item() { this(7); } }
                    public static class Base implements Serializable { int inherited; }
                    public static class Child extends %2$s implements Serializable {
                        static final long serialVersionUID = 1;
                    }
                    public static class %3$s extends Key {}
                    public static class Same extends Base { enum Kind { A {} } Kind[] kinds = {Kind.A}; }
                }
                """;
        first =
                Release.compile(
                        sources,
                        "Shop",
                        String.format(Locale.ROOT, source, "cents", "Object", "Gone"));
        second =
                Release.compile(
                        sources,
                        "Shop",
                        String.format(Locale.ROOT, source, "euros", "Base", "New"));
    }

    @AfterEach
    void close() {
        provider.close();
    }

    private Cache<Object, Object> restart(ClassLoader release, String query) {
        provider.close();
        return provider.getCacheManager(URI.create(directory.toUri() + query), release)
                .createCache("shop", new MutableConfiguration<>());
    }

    private static Object create(String type) throws ReflectiveOperationException {
        return first.loadClass("Shop$" + type).getConstructor().newInstance();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Plain", "Pinned", "Item", "Child", "Gone"})
    void changedValue_isAbsentForEveryOperation(String type) throws Exception {
        Cache<Object, Object> before = restart(first, "");
        for (int key = 0; key < 8; key++) {
            before.put(key, List.of(create(type)));
        }
        before.put("same", create("Same"));

        try (Warnings warnings = new Warnings()) {
            Cache<Object, Object> cache = restart(second, "");

            assertThat(cache).extracting(Cache.Entry::getKey).containsExactly("same");
            assertThat(cache.get(0)).isNull();
            assertThat(cache.getAll(Set.of(0, 1))).isEmpty();
            assertThat(cache.containsKey(0)).isFalse();
            assertThat(cache.<Boolean>invoke(0, (entry, ignored) -> entry.exists())).isFalse();
            assertThat(cache.replace(1, "new")).isFalse();
            assertThat(cache.putIfAbsent(2, "new")).isTrue();
            assertThat(cache.getAndPut(3, "new")).isNull();
            assertThat(cache.remove(4)).isFalse();
            assertThat(cache.getAll(Set.of(2, 3))).hasSize(2);
            assertThat(warnings.lines()).singleElement().asString().contains("Shop$" + type);
        }
        assertThat(restart(first, "").get(4)).as("removed, after a rollback").isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Plain", "Item"})
    void changedValue_withTheSetting_fails(String type) throws Exception {
        restart(first, FAIL).put(1, create(type));

        assertThatThrownBy(() -> restart(second, FAIL).get(1))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("its class has changed");
    }

    @Test
    void keyOfLayout1WhoseClassHasChanged_doesNotBecomeAnotherKey() throws Exception {
        Serialization codec = new Serialization(first, null, /* isForKeys= */ true);
        try (LogKV store = LogKV.open(directory)) {
            store.bucket("shop").put(codec.encode(create("Item")), codec.encode("of 7 cents"));
        }

        try (Warnings ignored = new Warnings()) {
            assertThat(
                            restart(second, "")
                                    .get(
                                            second.loadClass("Shop$Item")
                                                    .getConstructor(int.class)
                                                    .newInstance(0)))
                    .isNull();
            assertThat(restart(first, "").get(create("Item"))).isEqualTo("of 7 cents");
        }
    }

    @Test
    void valueOfAnotherTypeThanConfigured_isUnreadable() {
        restart(first, "").put("btc", "text");
        provider.close();

        Cache<String, Long> cache =
                provider.getCacheManager(directory.toUri(), null)
                        .createCache(
                                "shop",
                                new MutableConfiguration<String, Long>()
                                        .setTypes(String.class, Long.class));

        try (Warnings warnings = new Warnings()) {
            assertThat(cache.get("btc")).isNull();
            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .contains("values of type java.lang.String");
        }
    }

    @Test
    void unreadableKeys_areRemovedByRemoveAllAndByTheIterator() throws Exception {
        Cache<Object, Object> before = restart(first, "");
        try (Warnings ignored = new Warnings()) {
            before.put(create("Gone"), 1);
            before.put(create("Plain"), 2);
            before.put(List.of(create("Gone")), 3);
            Cache<Object, Object> cache = restart(second, FAIL);
            Bucket bucket = cache.unwrap(Bucket.class);
            byte[] firstId = requireNonNull(bucket.first()).key();
            Iterator<Cache.Entry<Object, Object>> entries = cache.iterator();

            assertThatThrownBy(entries::next).hasMessageContaining("cannot read a key");
            entries.remove();
            assertThat(bucket.get(firstId)).isNull();

            cache.removeAll();
            assertThat(bucket.first()).isNull();
        }
    }
}
