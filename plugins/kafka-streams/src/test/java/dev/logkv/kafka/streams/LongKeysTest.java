package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.BytesSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys around and above the engine's limit. The differential test has them in all store kinds. */
class LongKeysTest {

    private static final int OPERATIONS = Effort.of(40, 400);

    @TempDir private Path instance;

    /** Keys that differ only near the end of the prefix, or at their own end. */
    private static Bytes randomKey(Random random) {
        int[] lengths = {
            2,
            LongKeys.PREFIX_BYTES - 1,
            LongKeys.PREFIX_BYTES,
            LongKeys.PREFIX_BYTES + 1,
            65_535,
            65_536,
            70_000
        };
        byte[] key = new byte[lengths[random.nextInt(lengths.length)]];
        Arrays.fill(key, random.nextBoolean() ? (byte) 0xff : 0);
        key[key.length - 1] += (byte) random.nextInt(-1, 2);
        if (random.nextInt(4) == 0) {
            key[Math.min(key.length, LongKeys.PREFIX_BYTES) - 1] = 7;
        }
        return Bytes.wrap(key);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void keyValueStore_hasWhatItsModelHas(boolean isTransactional) {
        Random random = new Random(4);
        TaskFixture task =
                new TaskFixture(
                        instance, "0_0", "enable.transactional.statestores", "" + isTransactional);
        KeyValueStore<Bytes, byte[]> store = task.open(LogKVStores.keyValueStore("store").get());
        NavigableMap<Bytes, String> model = new TreeMap<>();
        for (int i = 0; i < OPERATIONS; i++) {
            Bytes key = randomKey(random);
            switch (random.nextInt(8)) {
                case 0 -> {
                    store.delete(key);
                    model.remove(key);
                }
                case 1 -> {
                    store.commit(Map.of());
                    task.context.restore("store", List.of(KeyValue.pair(key.get(), value("" + i))));
                    model.put(key, "" + i);
                }
                default -> {
                    store.put(key, value("" + i));
                    model.put(key, "" + i);
                }
            }
            Bytes from = randomKey(random);
            assertThat(store.get(from))
                    .isEqualTo(model.containsKey(from) ? value(model.get(from)) : null);
            if (from.compareTo(key) <= 0) {
                NavigableMap<Bytes, String> part = model.subMap(from, true, key, true);
                assertEntries(store.range(from, key), part);
                assertEntries(store.reverseRange(from, key), part.descendingMap());
            }
            NavigableMap<Bytes, String> prefixed = new TreeMap<>(model);
            prefixed.keySet().removeIf(other -> !startsWith(other.get(), from.get()));
            assertEntries(store.prefixScan(from, new BytesSerializer()), prefixed);
        }
        assertEntries(store.all(), model);
        assertThat(model.size()).isGreaterThan(20);
        store.close();
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length
                && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static void assertEntries(
            KeyValueIterator<Bytes, byte[]> entries, NavigableMap<Bytes, String> expected) {
        List<String> values = new ArrayList<>();
        try (entries) {
            entries.forEachRemaining(entry -> {
                values.add(new String(entry.value, UTF_8));
                assertThat(expected.get(entry.key)).isEqualTo(values.getLast());
            });
        }
        assertThat(values).containsExactlyElementsOf(expected.values());
    }

    @Test
    void windowsOfAMegabyteKey_stayInOrder_whenTheRetentionChanges() {
        Bytes key = Bytes.wrap(new byte[1 << 20]);
        WindowStore<Bytes, byte[]> hours = windows(Duration.ofHours(3));
        for (long start : new long[] {3, 9_000_000, 1, 2}) {
            hours.put(key, value("v"), start);
        }
        hours.close();

        WindowStore<Bytes, byte[]> days = windows(Duration.ofDays(3));

        assertThat(TaskFixture.entries(days.fetch(key, 2, Long.MAX_VALUE)))
                .containsExactly("2=v", "3=v", "9000000=v");
        days.close();
    }

    private WindowStore<Bytes, byte[]> windows(Duration retention) {
        return new TaskFixture(instance, "0_0")
                .open(
                        LogKVStores.windowStore("store", retention, Duration.ofSeconds(1), false)
                                .get());
    }
}
