package dev.logkv.kafka.streams.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills and restarts an exactly-once counting application, and checks that each count is emitted
 * once. The application runs without rocksdbjni. Starts a broker on loopback; only with {@code
 * -Pbroker}.
 */
@Tag("broker")
class BrokerKillTest {

    private static final int PARTITIONS = 4;
    private static final int KEYS = 50;
    private static final int RECORDS_OF_KEY = 600;
    private static final int KILLS = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir private Path directory;

    /** With transactional stores, none of them may be restored from the beginning. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void killedApplication_countsOnWhereItWas(boolean isTransactional) throws Exception {
        String address = BrokerProcess.freeAddress();
        try (ChildProcess broker = BrokerProcess.start(directory, address)) {
            createTopics(address);
            produce(address);
            Map<String, List<String>> counts = countWithKills(address, broker, isTransactional);

            List<String> expected =
                    IntStream.rangeClosed(1, RECORDS_OF_KEY).mapToObj(Integer::toString).toList();
            assertThat(counts)
                    .hasSize(2 * KEYS)
                    .allSatisfy((k, v) -> assertThat(v).isEqualTo(expected));
        }
        if (isTransactional) {
            int restores = 0;
            for (int run = 1; run <= KILLS; run++) {
                Path output = directory.resolve("application-" + run);
                restores += checkRestores(Files.readString(output));
            }
            assertThat(restores).isGreaterThan(KILLS);
        }
    }

    /**
     * Checks that no store with data is restored from offset 0, and returns how many were opened.
     */
    private static int checkRestores(String output) {
        List<MatchResult> restores =
                Pattern.compile("restore (\\S+) from (\\d+) to (\\d+)")
                        .matcher(output)
                        .results()
                        .filter(restore -> !restore.group(3).equals("0"))
                        .toList();
        restores.forEach(restore -> System.out.println(restore.group()));
        assertThat(restores).noneMatch(restore -> restore.group(2).equals("0"));
        return restores.size();
    }

    private static void createTopics(String address) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("input", PARTITIONS, (short) 1),
                                    new NewTopic("output", 1, (short) 1)))
                    .all()
                    .get();
        }
    }

    private static void produce(String address) throws Exception {
        StringSerializer text = new StringSerializer();
        long time = System.currentTimeMillis(); // shared, so that all are in one window
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(Map.of("bootstrap.servers", address), text, text)) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < KEYS * RECORDS_OF_KEY; i++) {
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        "input", null, time, "key " + i % KEYS, "" + i)));
            }
            for (Future<?> record : sent) {
                record.get();
            }
        }
    }

    /** Returns all counts that were committed, by name and key, in their order. */
    private Map<String, List<String>> countWithKills(
            String address, ChildProcess broker, boolean isTransactional) throws Exception {
        Map<String, List<String>> counts = new HashMap<>();
        int total = 2 * KEYS * RECORDS_OF_KEY;
        int seen = 0;
        int run = 0;
        StringDeserializer text = new StringDeserializer();
        ChildProcess application = startApplication(address, run, isTransactional);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers", address,
                                "group.id", "test",
                                "auto.offset.reset", "earliest",
                                "isolation.level", "read_committed"),
                        text,
                        text)) {
            consumer.subscribe(List.of("output"));
            Instant deadline = Instant.now().plus(PATIENCE);
            while (seen < total) {
                assertThat(Instant.now()).as("%,d of %,d counts", seen, total).isBefore(deadline);
                assertThat(broker.isAlive()).isTrue();
                for (ConsumerRecord<String, String> record :
                        consumer.poll(Duration.ofMillis(100))) {
                    String[] count = record.value().split(" ");
                    counts.computeIfAbsent(count[0] + " " + record.key(), key -> new ArrayList<>())
                            .add(count[1]);
                    seen++;
                }
                if (run < KILLS && seen > total / (KILLS + 2) * (run + 1)) {
                    application.close();
                    application = startApplication(address, ++run, isTransactional);
                }
            }
        } finally {
            application.close();
        }
        return counts;
    }

    private ChildProcess startApplication(String address, int run, boolean isTransactional) {
        return ChildProcess.startWithout(
                "rocksdbjni",
                directory.resolve("application-" + run),
                CountingApplication.class,
                address,
                directory.resolve("state").toString(),
                Boolean.toString(isTransactional));
    }
}
