package dev.logkv.kafka.streams.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.kafka.streams.process.KeyCountingApplication.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Feeds, kills and restarts a {@link KeyCountingApplication}. Checks that each count is emitted
 * once and in order. Not thread-safe.
 */
final class KilledApplication implements AutoCloseable {

    private static final int PARTITIONS = 4;
    private static final int UNCOUNTED_MAX = 1_000;
    private static final int RECORDS_BEFORE_KILL = 20_000;

    private final Path directory;
    private final String address;
    private final Stores stores;

    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final Random random = new Random(1);
    private final int[] counts;
    private long written;
    private long counted;

    private @Nullable ChildProcess process;
    private int starts;
    private long startMillis;

    /** The partitions that have counted a record which was written since the last start. */
    private final Set<Integer> countingPartitions = new HashSet<>();

    /** Creates the topics, without starting the application. */
    KilledApplication(Path directory, String address, Stores stores, int keys) throws Exception {
        this.directory = directory;
        this.address = address;
        this.stores = stores;
        counts = new int[keys];
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(stores.name() + "-input", PARTITIONS, (short) 1),
                                    new NewTopic(stores.name() + "-output", PARTITIONS, (short) 1)))
                    .all()
                    .get();
        }
        StringSerializer writer = new StringSerializer();
        producer = new KafkaProducer<>(Map.of("bootstrap.servers", address), writer, writer);
        StringDeserializer reader = new StringDeserializer();
        consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers", address,
                                "auto.offset.reset", "earliest",
                                "isolation.level", "read_committed"),
                        reader,
                        reader);
        consumer.assign(
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition ->
                                new TopicPartition(stores.name() + "-output", partition))
                        .toList());
    }

    /**
     * Starts the application. Returns when it is running, and each partition has counted a record
     * that was written since the application was killed.
     */
    Restart start() throws IOException {
        countingPartitions.clear();
        starts++;
        startMillis = System.currentTimeMillis();
        write(UNCOUNTED_MAX);
        long start = System.nanoTime();
        process =
                ChildProcess.start(
                        output(),
                        KeyCountingApplication.class,
                        address,
                        directory.resolve("state").toString(),
                        stores.name());
        while (countingPartitions.size() < PARTITIONS || !outputLines().contains("state RUNNING")) {
            readCounts();
        }
        Restart restart = new Restart((System.nanoTime() - start) / 1e9, restored());
        System.out.println(stores + ": " + restart);
        return restart;
    }

    /** Writes each key once, and waits until all records so far are counted. */
    void countEachKey() {
        for (int key = 0; key < counts.length; key++) {
            writeKey(key);
        }
        while (counted < written) {
            readCounts();
        }
    }

    /** Writes for some seconds, and kills the application before it has counted all records. */
    void kill() {
        long end = written + RECORDS_BEFORE_KILL;
        while (written < end) {
            write(UNCOUNTED_MAX - (int) (written - counted));
            readCounts();
        }
        write(UNCOUNTED_MAX - (int) (written - counted));
        stop();
    }

    @Override
    public String toString() {
        return stores.toString();
    }

    @Override
    public void close() {
        stop();
        producer.close(Duration.ZERO);
        consumer.close();
    }

    private void stop() {
        if (process != null) {
            process.close();
            process = null;
        }
    }

    /** Writes keys at random. */
    private void write(int records) {
        for (int i = 0; i < records; i++) {
            writeKey(random.nextInt(counts.length));
        }
    }

    private void writeKey(int key) {
        // A failed send shows up as a missing count.
        Future<?> unused =
                producer.send(
                        new ProducerRecord<>(stores.name() + "-input", Integer.toString(key), ""));
        written++;
    }

    private void readCounts() {
        assertThat(process).isNotNull().matches(ChildProcess::isAlive, "is alive");
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(10))) {
            int key = Integer.parseInt(record.key());
            int count = Integer.parseInt(record.value());
            if (count != ++counts[key]) {
                throw new AssertionError(
                        stores + ": count " + count + " of key " + key + ", not " + counts[key]);
            }
            counted++;
            if (record.timestamp() >= startMillis) {
                countingPartitions.add(record.partition());
            }
        }
    }

    private long restored() throws IOException {
        return outputLines().stream()
                .filter(line -> line.startsWith("restored "))
                .mapToLong(line -> Long.parseLong(line.substring("restored ".length())))
                .sum();
    }

    private Path output() {
        return directory.resolve(stores.name() + "-" + starts + ".log");
    }

    private List<String> outputLines() throws IOException {
        return Files.readAllLines(output());
    }

    /**
     * @param seconds until the application counted again
     * @param restored records read from the changelog
     */
    record Restart(double seconds, long restored) {}
}
