package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import java.io.Serializable;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how cache keys map to stored entries: equal keys share one entry, unequal keys do not, and
 * keys can have any length.
 */
class KeysTest {

    private final LogKVCachingProvider provider = new LogKVCachingProvider();
    private final Cache<Object, Object> cache =
            provider.getCacheManager().createCache("any", new MutableConfiguration<>());

    private record Pair(Object left, Object right) implements Serializable {}

    /** Depends on the order of a set. */
    private record Sorting(Set<String> columns) implements Serializable {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Sorting that
                    && List.copyOf(columns).equals(List.copyOf(that.columns));
        }

        @Override
        public int hashCode() {
            return columns.hashCode();
        }
    }

    private static final class Node implements Serializable {
        private static final long serialVersionUID = 1L;

        @SuppressWarnings({"unused", "serial"}) // serialized
        private final Object[] links;

        Node() {
            links = new Object[] {this, this};
        }

        Node(Object[] links) {
            this.links = links;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Node that && links.length == that.links.length;
        }

        @Override
        public int hashCode() {
            return links.length;
        }
    }

    private static final class Tagged implements Serializable {
        private static final long serialVersionUID = 1L;
        private final transient String tenant;

        Tagged(String tenant) {
            this.tenant = tenant;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Tagged that && tenant.equals(that.tenant);
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    private static final class Scoped extends ArrayList<String> {
        private static final long serialVersionUID = 1L;
        private final String tenant;

        Scoped(String tenant) {
            this.tenant = tenant;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Scoped that && tenant.equals(that.tenant) && super.equals(that);
        }

        @Override
        public int hashCode() {
            return tenant.hashCode();
        }
    }

    @AfterEach
    void close() {
        provider.close();
    }

    @Test
    void randomKeys_behaveAsInAHashMap() {
        Map<Object, Object> model = new HashMap<>();
        Random operations = new Random(1);
        try (Warnings warnings = new Warnings()) {
            for (int step = 0; step < 3_000; step++) {
                Object key = key(new Random(operations.nextInt(300) * 7919L), operations, 3);
                switch (operations.nextInt(3)) {
                    case 0 ->
                            assertThat(cache.getAndPut(key, step))
                                    .as("%s", key)
                                    .isEqualTo(model.put(key, step));
                    case 1 ->
                            assertThat(cache.getAndRemove(key))
                                    .as("%s", key)
                                    .isEqualTo(model.remove(key));
                    default -> assertThat(cache.get(key)).as("%s", key).isEqualTo(model.get(key));
                }
            }
            assertThat(warnings.lines()).isEmpty();
        }
        assertThat(cache)
                .extracting(Cache.Entry::getKey)
                .containsExactlyInAnyOrderElementsOf(model.keySet());

        cache.removeAll();

        assertThat(cache.unwrap(Bucket.class).first()).isNull();
    }

    /**
     * @param content determines the key's logical value
     * @param form determines its classes, the order of its sets, and which objects are shared
     */
    private static Object key(Random content, Random form, int depth) {
        int kind = content.nextInt(depth == 0 ? 5 : 9);
        int number = content.nextInt(3);
        List<Object> parts = new ArrayList<>();
        for (int i = 0; kind >= 5 && i <= number; i++) {
            Object part = key(content, form, depth - 1);
            parts.add(
                    parts.contains(part) && form.nextBoolean()
                            ? parts.get(parts.indexOf(part))
                            : part);
        }
        return switch (kind) {
            case 0 -> number;
            case 1 -> (long) number;
            case 2 ->
                    form.nextBoolean()
                            ? DayOfWeek.of(1 + number).name()
                            : new StringBuilder(DayOfWeek.of(1 + number).name()).toString();
            case 3 -> DayOfWeek.of(1 + number);
            case 4 -> LocalDate.ofEpochDay(number);
            case 5 -> new Pair(parts.getFirst(), parts.getLast());
            case 6 ->
                    any(
                            form,
                            List.copyOf(parts),
                            parts,
                            new LinkedList<>(parts),
                            Arrays.asList(parts.toArray()));
            case 7 -> set(parts, form);
            default -> map(parts, form);
        };
    }

    private static Object set(List<Object> parts, Random form) {
        Collections.shuffle(parts, form);
        Set<Object> roomy = HashSet.newHashSet(100);
        roomy.addAll(parts);
        return any(form, Set.copyOf(parts), new LinkedHashSet<>(parts), roomy);
    }

    private static Object map(List<Object> parts, Random form) {
        Object value = parts.getFirst();
        Collections.shuffle(parts, form);
        Map<Object, Object> map = new LinkedHashMap<>();
        parts.forEach(part -> map.put(part, value));
        return any(form, map, Map.copyOf(map), new ConcurrentHashMap<>(map));
    }

    private static Object any(Random form, Object... forms) {
        return forms[form.nextInt(forms.length)];
    }

    @Test
    void equalsThatSeesMoreThanTheFields_neverGetsAnotherKeysValue() {
        Sorting ab = new Sorting(new LinkedHashSet<>(List.of("a", "b")));
        Sorting ba = new Sorting(new LinkedHashSet<>(List.of("b", "a")));
        try (Warnings warnings = new Warnings()) {
            cache.put(ab, "by a");

            assertThat(cache.get(ba)).isNull();
            assertThat(cache.putIfAbsent(ba, "by b")).isTrue();
            assertThat(cache.get(ba)).isEqualTo("by b");
            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .contains("Sorting, whose equals depends on more");
        }
    }

    @Test
    void equalsThatSeesATransientField_neverGetsAnotherKeysValue() {
        try (Warnings warnings = new Warnings()) {
            cache.put(new Tagged("acme"), 1);

            assertThat(cache.get(new Tagged("globex"))).isNull();

            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .contains("Tagged, whose equals depends on more");
        }
    }

    private static final class OfTenant implements Serializable {
        private static final long serialVersionUID = 1L;
        private final transient int tenant;

        OfTenant(int tenant) {
            this.tenant = tenant;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof OfTenant that && tenant == that.tenant;
        }

        @Override
        public int hashCode() {
            return tenant;
        }
    }

    @Test
    void keyWhoseCopyEqualsAnotherKey_neitherReplacesNorGetsItsValue() {
        try (Warnings ignored = new Warnings()) {
            cache.put(new OfTenant(0), "of 0");
            cache.put(new OfTenant(7), "of 7");

            assertThat(cache.get(new OfTenant(0))).isEqualTo("of 0");
            assertThat(cache.get(new OfTenant(7))).isNull();
        }
    }

    @Test
    void collectionsWithAnEqualsOfTheirOwn_areDifferentKeys() {
        cache.put(new Scoped("acme"), 1);
        cache.put(new Scoped("other"), 2);

        assertThat(cache.get(new Scoped("acme"))).isEqualTo(1);
    }

    @Test
    void keyWithACycleOrManySharedParts_isFound() {
        Object[] shared = {};
        for (int level = 0; level < 40; level++) {
            shared = new Object[] {shared, shared};
        }
        for (Object key : List.of(new Node(), new Node(shared))) {
            try (Warnings ignored = new Warnings()) {
                cache.put(key, 1);

                assertThat(cache.get(key)).isEqualTo(1);
            }
        }
    }

    @Test
    void longKeys_areStoredAndIterated() {
        Cache<String, Long> coded =
                provider.getCacheManager()
                        .createCache(
                                "coded",
                                new LogKVConfiguration<>(KeyCodec.ofString(), Codec.ofLong()));
        List<String> keys =
                Stream.of(65_520, 65_527, 65_528, 65_536, 200_000).map("k"::repeat).toList();

        for (String key : keys) {
            assertThat(coded.putIfAbsent(key, (long) key.length())).isTrue();
            assertThat(cache.putIfAbsent(key, key.length())).isTrue();
        }

        for (String key : keys) {
            assertThat(coded.get(key)).isEqualTo(key.length());
            assertThat(cache.get(key)).isEqualTo(key.length());
        }
        assertThat(coded).extracting(Cache.Entry::getKey).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void codecKeyThatLooksLikeADigest_isAKeyOfItsOwn() {
        Cache<byte[], Long> raw =
                provider.getCacheManager()
                        .createCache(
                                "raw",
                                new LogKVConfiguration<>(KeyCodec.ofBytes(), Codec.ofLong()));
        byte[] longKey = new byte[70_000];
        byte[] digest = StoredKey.of(longKey).id();

        raw.put(longKey, 1L);
        raw.put(digest, 2L);

        assertThat(raw.get(longKey)).isEqualTo(1);
        assertThat(raw.get(digest)).isEqualTo(2);
    }
}
