package dev.logkv.engine.base.entry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the immutable sorted map matches a {@code TreeMap} and stays balanced. */
class PersistentMapTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void updates_random_agreeWithTreeMapAndLeaveOlderMapsAlone(long seed) {
        Random random = new Random(seed);
        PersistentMap<Integer> map = new PersistentMap<>();
        NavigableMap<BucketKey, Integer> model = new TreeMap<>();
        PersistentMap<Integer> older = map;
        List<Map.Entry<BucketKey, Integer>> olderEntries = List.of();
        for (int i = 0; i < 5_000; i++) {
            BucketKey key = key(random.nextInt(500));
            if (random.nextInt(3) == 0) {
                map = map.without(key);
                model.remove(key);
            } else {
                map = map.with(key, i);
                model.put(key, i);
            }
            BucketKey probe = key(random.nextInt(500));
            assertThat(map.get(probe)).isEqualTo(model.get(probe));
            assertThat(keyOf(map.floor(probe, true))).isEqualTo(model.floorKey(probe));
            assertThat(keyOf(map.floor(probe, false))).isEqualTo(model.lowerKey(probe));
            assertThat(keyOf(map.ceiling(probe, true))).isEqualTo(model.ceilingKey(probe));
            assertThat(keyOf(map.ceiling(probe, false))).isEqualTo(model.higherKey(probe));
            if (i == 2_000) {
                older = map;
                olderEntries = List.copyOf(new TreeMap<>(model).entrySet());
            }
        }
        assertThat(older.entries().stream().map(entry -> Map.entry(entry.key(), entry.value())))
                .isEqualTo(olderEntries);
    }

    /** An unbalanced tree would overflow the stack. */
    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void updates_inKeyOrder_keepTheTreeBalanced(int step) {
        int count = 100_000;
        PersistentMap<Integer> map = new PersistentMap<>();
        for (int i = 0; i < count; i++) {
            map = map.with(key(count + step * i), i);
        }
        for (int i = 1; i < count; i++) {
            map = map.without(key(count + step * i));
        }
        assertThat(map.entries()).extracting(PersistentMap.Node::value).containsExactly(0);
    }

    private static @Nullable BucketKey keyOf(PersistentMap.@Nullable Node<Integer> entry) {
        return entry == null ? null : entry.key();
    }

    private static BucketKey key(int number) {
        return new BucketKey(1, ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }
}
