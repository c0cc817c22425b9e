package dev.logkv.kafka.streams.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.streams.processor.internals.ChangelogRecordDeserializationHelper.CHANGELOG_POSITION_HEADER_KEY;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.test.TestRecord;
import org.jspecify.annotations.Nullable;

/** An application with one task, which commits only when told to, and can be restarted. */
final class Application implements AutoCloseable {

    private final Supplier<Topology> topology;
    private final Properties settings;
    private final Consumer<String> results;
    private final Map<String, List<ConsumerRecord<byte[], byte[]>>> changelogs = new TreeMap<>();

    /** The changelogs of the versioned stores that were restarted. */
    private final Set<String> withoutPosition = new HashSet<>();

    private TopologyTestDriver driver;
    private long wallClock;
    private long offset;

    /**
     * @param results receives a line for each changelog record
     */
    Application(Supplier<Topology> topology, Properties settings, Consumer<String> results) {
        this.topology = topology;
        this.settings = settings;
        this.results = results;
        this.driver = new TopologyTestDriver(topology.get(), settings, Instant.EPOCH);
    }

    SortedMap<String, StateStore> stores() {
        return new TreeMap<>(driver.getAllStateStores());
    }

    void process(String topic, String key, @Nullable String value, long time) {
        if (topic.equals("right") && stores().containsKey("q-global")) {
            driver.createInputTopic("global", new StringSerializer(), new StringSerializer())
                    .pipeInput(key, value, time);
        }
        RecordHeaders headers = new RecordHeaders();
        headers.add("offset", Long.toString(offset).getBytes(UTF_8));
        TestRecord<byte[], byte[]> record =
                new TestRecord<>(
                        key.getBytes(UTF_8),
                        value == null ? null : value.getBytes(UTF_8),
                        headers,
                        time);
        StreamTask task = KafkaInternals.task(driver);
        task.addRecords(new TopicPartition(topic, 0), List.of(consumed(topic, offset++, record)));
        task.resumePollingForPartitionsWithAvailableSpace();
        task.updateLags();
        if (!task.process(wallClock)) {
            throw new IllegalStateException("the task has not processed the record");
        }
    }

    /** Advances the wall clock, flushes the caches and commits. */
    void commit(Duration elapsed) {
        wallClock += elapsed.toMillis();
        driver.advanceWallClockTime(elapsed);
        for (String topic : new TreeSet<>(driver.producedTopicNames())) {
            if (topic.endsWith("-changelog")) {
                List<ConsumerRecord<byte[], byte[]>> log =
                        changelogs.computeIfAbsent(topic, ignored -> new ArrayList<>());
                for (TestRecord<byte[], byte[]> record :
                        driver.createOutputTopic(
                                        topic,
                                        new ByteArrayDeserializer(),
                                        new ByteArrayDeserializer())
                                .readRecordsToList()) {
                    log.add(consumed(topic, log.size(), record));
                    results.accept(
                            topic
                                    + " "
                                    + Arrays.hashCode(record.key())
                                    + "="
                                    + Arrays.hashCode(record.value())
                                    + " at "
                                    + record.timestamp()
                                    + " "
                                    + headers(topic, record));
                }
            }
        }
    }

    /** Kafka's versioned store loses its position in a restart, and with it that header's value. */
    private List<String> headers(String topic, TestRecord<byte[], byte[]> record) {
        List<String> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            boolean isLost =
                    withoutPosition.contains(topic)
                            && header.key().equals(CHANGELOG_POSITION_HEADER_KEY);
            headers.add(header.key() + "=" + (isLost ? "?" : Arrays.toString(header.value())));
        }
        return headers;
    }

    private static ConsumerRecord<byte[], byte[]> consumed(
            String topic, long offset, TestRecord<byte[], byte[]> record) {
        return new ConsumerRecord<>(
                topic,
                0,
                offset,
                Objects.requireNonNullElse(record.timestamp(), 0L),
                TimestampType.CREATE_TIME,
                -1,
                -1,
                record.key(),
                record.value(),
                record.headers(),
                Optional.empty());
    }

    /** Stops cleanly and starts again on the same state directory. */
    void restart() {
        drainCaches();
        restart(
                task -> {
                    task.prepareCommit(true);
                    task.postCommit(true);
                    task.closeClean();
                },
                /* isWiped= */ false);
    }

    /**
     * Stops without a commit, as a task does after an error, and starts again. Changelog records
     * since the last commit are lost. Whether the store's writes survive depends on the settings.
     */
    void restartUncleanly() {
        restart(
                StreamTask::closeDirty,
                "exactly_once_v2".equals(settings.get("processing.guarantee"))
                        && !Boolean.TRUE.equals(settings.get("enable.transactional.statestores")));
    }

    private void restart(Consumer<StreamTask> close, boolean isWiped) {
        Map<String, List<Long>> history = new HashMap<>();
        SortedMap<String, StateStore> stores = stores();
        stores.forEach((name, store) -> history.put(name, KafkaInternals.historySegments(store)));
        StreamTask task = KafkaInternals.task(driver); // closing the driver would delete the state
        task.suspend();
        close.accept(task);
        stores.values().stream().filter(StateStore::isOpen).forEach(StateStore::close);
        start();
        stores().forEach((name, store) -> {
            KafkaInternals.reopenHistory(
                    store, history.getOrDefault(name, List.of()), KafkaInternals.task(driver));
            if (store instanceof VersionedKeyValueStore) {
                withoutPosition.add(changelog(name));
            }
            if (isWiped || !store.persistent()) {
                restore(name, 1);
            }
        });
    }

    /** Stops, deletes the state, and restores it from the changelogs. */
    void restoreFromChangelogs(int batchRecords) {
        drainCaches();
        driver.close();
        start();
        stores().keySet().forEach(name -> restore(name, batchRecords));
    }

    /**
     * Flushing one cache can fill that of a store downstream, which Kafka may have flushed before.
     */
    void drainCaches() {
        commit(Duration.ZERO);
        commit(Duration.ZERO);
    }

    private void start() {
        driver = new TopologyTestDriver(topology.get(), settings, Instant.ofEpochMilli(wallClock));
    }

    private String changelog(String store) {
        return settings.get("application.id") + "-" + store + "-changelog";
    }

    private void restore(String store, int batchRecords) {
        String topic = changelog(store);
        List<ConsumerRecord<byte[], byte[]>> log = changelogs.getOrDefault(topic, List.of());
        for (int from = 0; from < log.size(); from += batchRecords) {
            // Kafka's converters remove headers from the records that they restore.
            List<ConsumerRecord<byte[], byte[]>> batch =
                    log.stream()
                            .skip(from)
                            .limit(batchRecords)
                            .map(record ->
                                    consumed(topic, record.offset(), new TestRecord<>(record)))
                            .toList();
            KafkaInternals.restore(KafkaInternals.task(driver), topic, batch);
        }
    }

    @Override
    public void close() {
        drainCaches();
        driver.close();
    }
}
