package dev.logkv.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares random operations with a model. Many keys are prefixes of others, or resemble
 * timestamps.
 */
class StoreModelTest {

    private static final int OPERATIONS = 4_000;

    @TempDir private Path instance;

    private TaskFixture task(boolean isTransactional) {
        return new TaskFixture(
                instance, "0_0", "enable.transactional.statestores", "" + isTransactional);
    }

    private static Bytes randomKey(Random random) {
        byte[] key = new byte[random.nextInt(5)];
        for (int i = 0; i < key.length; i++) {
            key[i] = new byte[] {0, 1, 2, 0x7f, -1}[random.nextInt(5)];
        }
        return Bytes.wrap(key);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keyValueStore_hasWhatItsModelHas(boolean isTransactional) {
        Random random = new Random(Effort.seed(1));
        KeyValueStore<Bytes, byte[]> store =
                task(isTransactional).open(LogKVStores.keyValueStore("store").get());
        NavigableMap<Bytes, String> model = new TreeMap<>();
        for (int i = 0; i < OPERATIONS; i++) {
            Bytes key = randomKey(random);
            switch (random.nextInt(6)) {
                case 0, 1, 2 -> {
                    store.put(key, TaskFixture.value("" + i));
                    model.put(key, "" + i);
                }
                case 3 -> {
                    byte[] old = store.delete(key);
                    String expected = model.remove(key);
                    assertThat(old)
                            .isEqualTo(expected == null ? null : TaskFixture.value(expected));
                }
                case 4 -> {
                    if (random.nextInt(20) == 0) {
                        store.commit(Map.of());
                    }
                }
                default -> {
                    Bytes to = randomKey(random);
                    if (key.compareTo(to) <= 0) {
                        NavigableMap<Bytes, String> part = model.subMap(key, true, to, true);
                        assertThat(all(store.range(key, to))).isEqualTo(texts(part));
                        assertThat(all(store.reverseRange(key, to)))
                                .isEqualTo(texts(part.descendingMap()));
                    }
                }
            }
        }
        assertThat(all(store.all())).isEqualTo(texts(model)).isNotEmpty();
        store.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void windowStore_findsAllKeysAndTimesOfARange(boolean isTransactional) {
        Random random = new Random(Effort.seed(2));
        Duration retention = Duration.ofMinutes(20);
        WindowStore<Bytes, byte[]> store =
                task(isTransactional)
                        .open(LogKVStores.windowStore("store", retention, retention, false).get());
        Map<String, String> model = new HashMap<>();
        List<Bytes> keys = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < OPERATIONS / 10; i++) {
            keys.add(randomKey(random));
            times.add(random.nextLong(retention.toMillis()));
            store.put(keys.getLast(), TaskFixture.value("" + i), times.getLast());
            model.put(keys.getLast() + "@" + times.getLast(), "" + i);
            if (random.nextInt(50) == 0) {
                store.commit(Map.of());
            }
        }
        int found = 0;
        for (int i = 0; i < OPERATIONS / 10; i++) {
            Bytes from = randomKey(random);
            Bytes to = i % 2 == 0 ? from : randomKey(random);
            long earliest = random.nextLong(retention.toMillis());
            long latest = earliest + random.nextLong(retention.toMillis());
            if (from.compareTo(to) > 0) {
                continue;
            }
            List<String> expected = new ArrayList<>();
            for (int k = 0; k < keys.size(); k++) {
                Bytes key = keys.get(k);
                long time = times.get(k);
                if (key.compareTo(from) >= 0
                        && key.compareTo(to) <= 0
                        && time >= earliest
                        && time <= latest) {
                    expected.add(key + "@" + time + "=" + model.get(key + "@" + time));
                }
            }
            List<String> forward = windows(store.fetch(from, to, earliest, latest));
            List<String> backward = windows(store.backwardFetch(from, to, earliest, latest));
            assertThat(forward).containsExactlyInAnyOrderElementsOf(expected);
            Collections.reverse(backward);
            assertThat(backward).isEqualTo(forward);
            found += forward.size();
        }
        assertThat(found).isGreaterThan(OPERATIONS / 10);
        store.close();
    }

    private static List<String> texts(NavigableMap<Bytes, String> entries) {
        return entries.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList();
    }

    private static List<String> all(KeyValueIterator<Bytes, byte[]> entries) {
        List<String> found = new ArrayList<>();
        try (entries) {
            entries.forEachRemaining(
                    entry -> found.add(entry.key + "=" + new String(entry.value, UTF_8)));
        }
        return found;
    }

    private static List<String> windows(KeyValueIterator<Windowed<Bytes>, byte[]> entries) {
        List<String> found = new ArrayList<>();
        try (entries) {
            entries.forEachRemaining(entry ->
                    found.add(
                            entry.key.key()
                                    + "@"
                                    + entry.key.window().start()
                                    + "="
                                    + new String(entry.value, UTF_8)));
        }
        return found;
    }
}
