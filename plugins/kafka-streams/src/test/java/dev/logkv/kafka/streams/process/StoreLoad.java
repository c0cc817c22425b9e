package dev.logkv.kafka.streams.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.logkv.kafka.streams.LogKVStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.test.InternalMockProcessorContext;

/**
 * A read-modify-write workload on the stores of many partitions, like that of an aggregation.
 * Prints the throughput, the memory usage and a checksum of all entries.
 */
final class StoreLoad {

    private static final int PARTITIONS = 50;
    private static final int KEYS_OF_PARTITION = 40_000;
    private static final int UPDATES = 6_000_000;
    private static final int UPDATES_OF_COMMIT = 500_000;
    private static final int VALUE_BYTES = 100;
    private static final int SCANS = 5;

    private StoreLoad() {}

    /** The arguments are the kind of the stores and a directory for them. */
    public static void main(String[] arguments) throws IOException {
        KeyValueBytesStoreSupplier supplier =
                arguments[0].equals("LogKV")
                        ? LogKVStores.keyValueStore("store")
                        : Stores.persistentKeyValueStore("store");
        List<KeyValueStore<Bytes, byte[]>> stores = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            KeyValueStore<Bytes, byte[]> store = supplier.get();
            store.init(context(Path.of(arguments[1], "application", "0_" + i)), store);
            stores.add(store);
        }
        double updates = update(stores);
        double entries = 0;
        for (int round = 0; round < SCANS; round++) {
            entries = scan(stores); // only the last round counts, after JIT warm-up
        }
        System.out.printf(
                Locale.ROOT,
                "%s: %,.0f updates a second, %,.0f entries of scans a second, %d MB of memory\n",
                arguments[0],
                updates,
                entries,
                memoryBytes() >> 20);
        stores.forEach(KeyValueStore::close);
    }

    private static InternalMockProcessorContext<?, ?> context(Path directory) throws IOException {
        Files.createDirectories(directory);
        Map<String, Object> settings = new HashMap<>();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "application");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "localhost:1");
        return new InternalMockProcessorContext<>(
                directory.toFile(),
                Serdes.ByteArray(),
                Serdes.ByteArray(),
                new StreamsConfig(settings));
    }

    private static double update(List<KeyValueStore<Bytes, byte[]>> stores) {
        Random random = new Random(1);
        TopicPartition changelog = new TopicPartition("changelog", 0);
        long start = System.nanoTime();
        for (int i = 1; i <= UPDATES; i++) {
            KeyValueStore<Bytes, byte[]> store = stores.get(random.nextInt(PARTITIONS));
            Bytes key = Bytes.wrap(("key " + random.nextInt(KEYS_OF_PARTITION)).getBytes(UTF_8));
            byte[] old = store.get(key);
            byte[] next = old == null ? new byte[VALUE_BYTES] : old;
            next[random.nextInt(VALUE_BYTES)]++;
            store.put(key, next);
            if (i % UPDATES_OF_COMMIT == 0) {
                long offset = i;
                stores.forEach(each -> each.commit(Map.of(changelog, offset)));
            }
        }
        return UPDATES / seconds(start);
    }

    private static double scan(List<KeyValueStore<Bytes, byte[]>> stores) {
        long start = System.nanoTime();
        long count = 0;
        long sum = 0;
        for (KeyValueStore<Bytes, byte[]> store : stores) {
            try (KeyValueIterator<Bytes, byte[]> entries = store.all()) {
                while (entries.hasNext()) {
                    for (byte part : entries.next().value) {
                        sum += part;
                    }
                    count++;
                }
            }
        }
        double rate = count / seconds(start);
        System.out.println("entries " + count + ", sum " + sum);
        return rate;
    }

    private static double seconds(long start) {
        return (System.nanoTime() - start) / 1e9;
    }

    /** Returns the memory of this process, excluding file-backed pages. */
    private static long memoryBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("RssAnon:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .sum();
    }
}
