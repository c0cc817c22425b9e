package dev.logkv.tests.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a bucket's map view beyond the {@linkplain MapContractTest standard contract}: concurrency,
 * iterator resources, value equality and submaps.
 */
@Tag("slow")
@Tag("portable")
class BucketMapTest {

    private static final int THREADS = 4;
    private static final int CHANGES = 500;

    /** The number of random submap chains. Each nests submaps until the bounds are rejected. */
    private static final int PARTS = 100;

    @TempDir private Path temp;

    private LogKV db;
    private Bucket bucket;

    @BeforeEach
    void open() {
        db = LogKV.open(temp);
        bucket = db.bucket("b");
    }

    @AfterEach
    void close() {
        db.close();
    }

    private ConcurrentNavigableMap<Integer, Long> counters() {
        return bucket.asMap(KeyCodec.ofInt(), Codec.ofLong());
    }

    private static void inThreads(IntConsumer work) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int n = 0; n < THREADS; n++) {
            int thread = n;
            threads.add(Thread.ofPlatform().start(() -> work.accept(thread)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void mergeAndCompute_manyThreads_loseNothing() throws InterruptedException {
        ConcurrentNavigableMap<Integer, Long> map = counters();
        inThreads(ignored -> {
            for (int i = 0; i < CHANGES; i++) {
                map.merge(1, 1L, Long::sum);
                map.compute(2, (unused, old) -> old == null ? 1 : old + 1);
                map.computeIfAbsent(3, unused -> 0L);
                map.computeIfPresent(3, (unused, old) -> old + 1);
            }
        });
        long all = (long) THREADS * CHANGES;
        assertThat(map).containsExactly(Map.entry(1, all), Map.entry(2, all), Map.entry(3, all));
    }

    @Test
    void poll_manyThreads_eachEntryIsTakenOnce() throws InterruptedException {
        ConcurrentNavigableMap<Integer, Long> map = counters();
        for (int i = 0; i < CHANGES; i++) {
            map.put(i, (long) i);
        }
        Map<Integer, Integer> taken = new ConcurrentSkipListMap<>();
        inThreads(thread -> {
            boolean isFirst = thread % 2 == 0;
            for (int i = 0; i < CHANGES; i++) {
                var entry = isFirst ? map.pollFirstEntry() : map.pollLastEntry();
                if (entry != null) {
                    taken.merge(entry.getKey(), 1, Integer::sum);
                }
            }
        });
        assertThat(taken).hasSize(CHANGES);
        assertThat(taken.values()).containsOnly(1);
        assertThat(map).isEmpty();
    }

    @Test
    void iterators_abandoned_leaveNoCursorOpen() {
        ConcurrentNavigableMap<Integer, Long> map = counters();
        for (int i = 0; i < CHANGES; i++) {
            map.put(i, (long) i);
        }
        List<Iterator<?>> abandoned = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            abandoned.add(map.keySet().iterator());
            abandoned.add(map.entrySet().iterator());
            abandoned.add(map.descendingMap().values().iterator());
        }
        for (Iterator<?> each : abandoned) {
            for (int i = 0; i < 20; i++) {
                each.next();
            }
        }
        assertThat(map.values().stream().filter(value -> value > 7).findFirst()).contains(8L);
        assertThat(db.stats().cursors()).isZero();
        for (Iterator<?> each : abandoned) {
            assertThat(each).toIterable().hasSize(CHANGES - 20);
        }
    }

    @Test
    void iterator_largeValues_showsEachOnce() {
        ConcurrentNavigableMap<Integer, byte[]> map =
                bucket.asMap(KeyCodec.ofInt(), Codec.ofBytes());
        for (int i = 0; i < 20; i++) {
            map.put(i, new byte[100_000]);
        }
        assertThat(map.entrySet().stream().map(Map.Entry::getKey))
                .containsExactlyElementsOf(map.keySet())
                .hasSize(20);
    }

    @Test
    void filter_valueReplacedMeanwhile_staysThere() {
        ConcurrentNavigableMap<Integer, Long> map = counters();
        map.putAll(Map.of(1, 1L, 2, 2L, 3, 3L));
        map.values()
                .removeIf(value -> {
                    map.replace(2, 20L); // as another thread might
                    return value < 3;
                });
        assertThat(map).containsExactly(Map.entry(2, 20L), Map.entry(3, 3L));
    }

    /** With leading zeros, equal numbers have different encodings. */
    @Test
    void changes_equalValueHasOtherBytes_areMade() {
        Codec<Integer> numbers =
                Codec.of(
                        number -> number.toString().getBytes(UTF_8),
                        bytes -> Integer.valueOf(new String(bytes, UTF_8)));
        ConcurrentNavigableMap<Integer, Integer> map = bucket.asMap(KeyCodec.ofInt(), numbers);
        for (int i = 0; i < 6; i++) {
            bucket.put(KeyCodec.ofInt().encode(i), "007".getBytes(UTF_8));
        }
        assertThat(map.remove(0, 7)).isTrue();
        assertThat(map.replace(1, 7, 8)).isTrue();
        assertThat(map.merge(2, 1, Integer::sum)).isEqualTo(8);
        assertThat(map.put(3, 8)).isEqualTo(7);
        assertThat(map.entrySet().remove(Map.entry(4, 7))).isTrue();
        assertThat(map.pollLastEntry()).isEqualTo(Map.entry(5, 7));
        assertThat(map).isEqualTo(Map.of(1, 8, 2, 8, 3, 8));
    }

    @Test
    void changes_valuesAreArrays_compareTheirElements() {
        ConcurrentNavigableMap<Integer, byte[]> map =
                bucket.asMap(KeyCodec.ofInt(), Codec.ofBytes());
        map.put(1, new byte[] {1});
        assertThat(map.containsValue(new byte[] {1})).isTrue();
        assertThat(map.replace(1, new byte[] {2}, new byte[] {3})).isFalse();
        assertThat(map.replace(1, new byte[] {1}, new byte[] {3})).isTrue();
        assertThat(map.remove(1, new byte[] {3})).isTrue();
    }

    @Test
    void values_ofArrays_areRemovedByTheirElements() {
        Map<Integer, byte[]> map = bucket.asMap(KeyCodec.ofInt(), Codec.ofBytes());
        map.put(1, new byte[] {7});

        assertThat(map.values().remove(new byte[] {8})).isFalse();
        assertThat(map.values().remove(new byte[] {7})).isTrue();
        assertThat(map).isEmpty();
    }

    @Test
    void part_keyOutsideOfIt_isAbsentAndStaysSo() {
        ConcurrentNavigableMap<Integer, Long> map = counters();
        map.put(1, 1L);
        ConcurrentNavigableMap<Integer, Long> part = map.tailMap(2);
        assertThat(part.compute(1, (ignored, old) -> old)).isNull();
        assertThat(part.computeIfPresent(1, (ignored, old) -> old + 1)).isNull();
        assertThat(part.remove(1)).isNull();
        assertThatThrownBy(() -> part.merge(1, 1L, Long::sum))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "key \"\\x80\\x00\\x00\\x01\" is outside the range of this submap, from \"\\x80\\x00\\x00\\x02\" inclusive");
        assertThat(map).containsExactly(Map.entry(1, 1L));
    }

    @Test
    void clear_partUpToTheLongestKey_leavesTheNextOne() {
        String longest = "b".repeat(LogKV.KEY_BYTES_MAX);
        ConcurrentNavigableMap<String, String> map =
                bucket.asMap(KeyCodec.ofString(), Codec.ofString());
        map.putAll(Map.of("a", "", longest, "", "c", ""));
        map.headMap(longest, true).clear();
        assertThat(map.keySet()).containsExactly("c");
    }

    @Test
    void parts_ofRandomBounds_areThoseOfASkipList() {
        compareParts("text", KeyCodec.ofString(), BucketMapTest::randomText);
        compareParts("reversed", KeyCodec.ofString().reversed(), BucketMapTest::randomText);
        compareParts("ints", KeyCodec.ofInt(), random -> random.nextInt(-20, 20));
        Function<SplittableRandom, List<Object>> pairs =
                random -> List.of(random.nextLong(5), randomText(random));
        compareParts(
                "tuples",
                KeyCodec.ofTuple(KeyCodec.ofLong(), KeyCodec.ofString().reversed()),
                pairs);
    }

    private static String randomText(SplittableRandom random) {
        return Integer.toString(random.nextInt(30), 3);
    }

    private <K> void compareParts(
            String name, KeyCodec<K> codec, Function<SplittableRandom, K> keys) {
        ConcurrentNavigableMap<K, Long> map = db.bucket(name).asMap(codec, Codec.ofLong());
        NavigableMap<K, Long> model = new ConcurrentSkipListMap<>(codec.comparator());
        SplittableRandom random = new SplittableRandom(1);
        for (long i = 0; i < 20; i++) {
            K key = keys.apply(random);
            assertThat(map.put(key, i)).isEqualTo(model.put(key, i));
        }
        for (int i = 0; i < PARTS; i++) {
            NavigableMap<K, Long> part = map;
            NavigableMap<K, Long> expected = model;
            while (part != null && expected != null) {
                comparePart(part, expected, keys.apply(random));
                Cut<K> cut =
                        new Cut<>(
                                random.nextInt(4),
                                keys.apply(random),
                                random.nextBoolean(),
                                keys.apply(random),
                                random.nextBoolean());
                part = cut.of(part);
                expected = cut.of(expected);
                assertThat(part == null).as("%s is refused", cut).isEqualTo(expected == null);
            }
        }
    }

    private static <K> void comparePart(
            NavigableMap<K, Long> part, NavigableMap<K, Long> expected, K key) {
        assertThat(List.copyOf(part.entrySet())).isEqualTo(List.copyOf(expected.entrySet()));
        assertThat(part.get(key)).isEqualTo(expected.get(key));
        assertThat(part.lowerKey(key)).isEqualTo(expected.lowerKey(key));
        assertThat(part.floorEntry(key)).isEqualTo(expected.floorEntry(key));
        assertThat(part.ceilingKey(key)).isEqualTo(expected.ceilingKey(key));
        assertThat(part.higherEntry(key)).isEqualTo(expected.higherEntry(key));
        assertThat(part.lastEntry()).isEqualTo(expected.lastEntry());
    }

    /** A {@code subMap}, {@code headMap}, {@code tailMap} or descending view to take of a map. */
    private record Cut<K>(int kind, K from, boolean fromInclusive, K to, boolean toInclusive) {

        /** Returns the view, or null if the map rejects the bounds. */
        @Nullable NavigableMap<K, Long> of(NavigableMap<K, Long> map) {
            try {
                return switch (kind) {
                    case 0 -> map.subMap(from, fromInclusive, to, toInclusive);
                    case 1 -> map.headMap(to, toInclusive);
                    case 2 -> map.tailMap(from, fromInclusive);
                    default -> map.descendingMap();
                };
            } catch (IllegalArgumentException e) {
                return null;
            }
        }
    }
}
