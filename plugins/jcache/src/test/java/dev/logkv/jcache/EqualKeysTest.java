package dev.logkv.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys that are equal share one entry, although their serialized fields differ. */
@Tag("slow")
class EqualKeysTest {

    /** Stands for the hash code of an enum constant, which differs between JVM runs. */
    private static int run;

    private final LogKVCachingProvider provider = new LogKVCachingProvider();

    @TempDir private Path directory;

    /** Equal by id. Four ids share a hash code. */
    private record User(int id, String name) implements Serializable {
        @Override
        public final boolean equals(@Nullable Object other) {
            return other instanceof User that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id / 4 + 1_000_000 * run;
        }
    }

    private record Login(String name) implements Serializable {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Login that && name.equalsIgnoreCase(that.name);
        }

        @Override
        public int hashCode() {
            return name.toLowerCase(Locale.ROOT).hashCode();
        }
    }

    private record Scoped(DayOfWeek day, Object key) implements Serializable {}

    /** A list from a library that implements {@code equals} itself. */
    private static final class Single extends AbstractList<Integer> implements Serializable {
        private static final long serialVersionUID = 1L;
        private final int element;

        Single(int element) {
            this.element = element;
        }

        @Override
        public Integer get(int index) {
            return List.of(element).get(index);
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return List.of(element).equals(other);
        }

        @Override
        public int hashCode() {
            return List.of(element).hashCode();
        }
    }

    private abstract static class Named implements Serializable {
        private static final long serialVersionUID = 1L;
        private final DayOfWeek day = DayOfWeek.MONDAY;

        @SuppressWarnings("unused") // serialized
        private final String name;

        Named(String name) {
            this.name = name;
        }

        int computeHash() {
            return day.ordinal() + 1 + run;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Named that && day == that.day;
        }

        @Override
        public abstract int hashCode();
    }

    private static final class LazyHash extends Named {
        private static final long serialVersionUID = 1L;
        private transient int hash;

        LazyHash(String name) {
            super(name);
        }

        @Override
        public int hashCode() {
            hash = hash == 0 ? computeHash() : hash;
            return hash;
        }
    }

    private static final class SerializedHash extends Named {
        private static final long serialVersionUID = 1L;
        private final int hash = computeHash();

        SerializedHash(String name) {
            super(name);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    private static final class LostHash extends Named {
        private static final long serialVersionUID = 1L;
        private final transient int hash = computeHash();

        LostHash(String name) {
            super(name);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    @AfterEach
    void close() {
        provider.close();
        run = 0;
    }

    @Test
    void randomKeys_acrossRestartsWithOtherHashCodes_behaveAsInAMap() {
        Map<Integer, Object> model = new HashMap<>();
        Random random = new Random(1);
        for (int round : new int[] {0, 1, 0}) {
            Cache<Object, Object> cache = restart(round);
            for (int step = 0; step < 1_000; step++) {
                int id = random.nextInt(200);
                Object key = key(id, random.nextInt(3));
                switch (random.nextInt(5)) {
                    case 0 -> assertThat(cache.getAndPut(key, step)).isEqualTo(model.put(id, step));
                    case 1 -> assertThat(cache.getAndRemove(key)).isEqualTo(model.remove(id));
                    case 2 -> {
                        cache.putAll(Map.of(key, step));
                        model.put(id, step);
                    }
                    case 3 -> {
                        cache.removeAll(Set.of(key));
                        model.remove(id);
                    }
                    default -> assertThat(cache.get(key)).isEqualTo(model.get(id));
                }
            }
            assertThat(cache).hasSize(model.size());
        }
    }

    /** Returns a key that equals those with the same id. */
    private static Object key(int id, int variant) {
        User user = new User(id, "name " + variant);
        return switch (id % 8) {
            case 0 -> new Login((variant == 0 ? "ada" : "ADA") + id);
            case 1 -> new Scoped(DayOfWeek.MONDAY, user);
            case 2 -> Map.of("users", List.of(user));
            case 3 -> variant == 0 ? List.of(id) : new Single(id);
            case 4 -> URI.create((variant == 0 ? "urn:" : "URN:") + id);
            case 5 -> new Object[] {user};
            default -> user;
        };
    }

    @Test
    void remove_afterTheIndexHasForgottenRemovedEntries_findsTheOthers() {
        Cache<Object, Object> cache = restart(0);
        for (int id = 0; id < 5_000; id++) {
            cache.put(new User(4 * id, "name"), id);
            if (id % 4 != 0) {
                cache.remove(new User(4 * id, "name"));
            }
        }

        for (int id = 0; id < 5_000; id++) {
            assertThat(cache.remove(new User(4 * id, ""))).isEqualTo(id % 4 == 0);
        }
        assertThat(cache).isEmpty();
    }

    @Test
    void putIfAbsent_whileAnEqualKeyIsBeingCreated_waitsForIt() throws Exception {
        Cache<Object, Object> cache = restart(0);
        var second = new FutureTask<>(() -> cache.putIfAbsent(new User(1, "b"), "second"));

        cache.invoke(
                new User(1, "a"),
                (entry, _) -> {
                    Thread thread = Thread.ofPlatform().start(second);
                    while (!second.isDone() && LockSupport.getBlocker(thread) == null) {
                        Thread.yield();
                    }
                    entry.setValue("first");
                    return null;
                });

        assertThat(second.get()).isFalse();
        assertThat(cache).hasSize(1);
    }

    @Test
    void remove_findsTheEntryOfAnotherClassLoader() throws Exception {
        Cache<Object, Object> cache = restart(0);
        assertThat(cache.get(new User(1, "a"))).isNull();
        try (var loader = new URLClassLoader(new URL[0], getClass().getClassLoader())) {
            provider.getCacheManager(directory.toUri(), loader)
                    .createCache("any", new MutableConfiguration<>())
                    .put(new User(1, "b"), "of b");

            assertThat(cache.getAndRemove(new User(1, "a"))).isEqualTo("of b");
        }
    }

    @Test
    void equalKeysThatAnEarlierReleaseStoredTwice_areRemoved() {
        Bucket bucket = restart(0).unwrap(Bucket.class);
        var codec = new Serialization(getClass().getClassLoader(), null, true);
        for (User user : List.of(new User(1, "a"), new User(1, "b"), new User(2, "c"))) {
            StoredKey key = CanonicalForm.of(user, codec).storedKey(codec.encode(user));
            bucket.put(key.id(), key.wrap(codec.encode(user.name())));
        }

        Cache<Object, Object> cache = restart(0);

        assertThat(cache.get(new User(1, "a"))).isNull();
        assertThat(cache).extracting(Cache.Entry::getValue).containsExactly("c");
    }

    @Test
    void hashCodeThatIsCachedWhenNeeded_findsItsEntryAfterARestart() {
        restart(0).put(new LazyHash("a"), "of a");

        assertThat(restart(1).getAndRemove(new LazyHash("b"))).isEqualTo("of a");
    }

    @Test
    void hashCodeThatDoesNotSurviveARestart_neverBringsARemovedEntryBack() {
        for (var type : List.<Function<String, Named>>of(SerializedHash::new, LostHash::new)) {
            restart(0).put(type.apply("a"), "of a");
            try (Warnings warnings = new Warnings()) {
                restart(1).remove(type.apply("b"));

                assertThat(warnings.lines()).singleElement().asString().contains("transient field");
            }
            assertThat(restart(0).get(type.apply("a"))).isNull();
        }
    }

    @Test
    void keyThatTheFilterRejects_isRefusedIfEqualKeysCanDiffer() {
        Properties properties = new Properties();
        properties.setProperty(LogKVCachingProvider.SERIAL_FILTER, "java.base/*;!*");
        Cache<Object, Object> cache =
                provider.getCacheManager(null, null, properties)
                        .createCache("any", new MutableConfiguration<>());

        cache.put(new Scoped(DayOfWeek.MONDAY, 1), 1);
        assertThatThrownBy(() -> cache.put(new User(1, "a"), 1))
                .isInstanceOf(CacheException.class)
                .hasMessageContainingAll(
                        "User", "unless it may deserialize", "logkv.serial.filter");
    }

    @Test
    void keysWithAKnownEquals_needNoIndex() {
        var codec = new Serialization(getClass().getClassLoader(), null, true);
        List<Object> parts = List.of(LocalDate.EPOCH, BigDecimal.ONE, String.class, new byte[1]);

        assertThat(CanonicalForm.of(new Scoped(DayOfWeek.MONDAY, parts), codec).isExact()).isTrue();
    }

    private Cache<Object, Object> restart(int nextRun) {
        provider.close();
        run = nextRun;
        return provider.getCacheManager(directory.toUri(), null)
                .createCache("any", new MutableConfiguration<>());
    }
}
