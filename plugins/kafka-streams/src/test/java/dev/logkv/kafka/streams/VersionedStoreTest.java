package dev.logkv.kafka.streams;

import static dev.logkv.kafka.streams.TaskFixture.key;
import static dev.logkv.kafka.streams.TaskFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.query.MultiVersionedKeyQuery;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.VersionedRecord;
import org.apache.kafka.streams.state.VersionedRecordIterator;
import org.apache.kafka.streams.state.internals.RocksDbVersionedKeyValueBytesStoreSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timestamped reads, late writes and history retention in the versioned store. */
@Tag("slow")
class VersionedStoreTest {

    private static final int OPERATIONS = 4_000;

    @TempDir private Path instance;

    private LogKVVersionedStore open(Duration history, boolean isTransactional) {
        return new TaskFixture(
                        instance, "0_0", "enable.transactional.statestores", "" + isTransactional)
                .open(new LogKVVersionedStore("store", Retention.ofHistory(history.toMillis())));
    }

    /** The model maps each start time to its value, or to null for a deletion. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void store_hasWhatItsModelHas(boolean isTransactional) {
        Random random = new Random(3);
        Duration history = Duration.ofMinutes(10);
        LogKVVersionedStore store = open(history, isTransactional);
        Map<Bytes, NavigableMap<Long, @Nullable String>> model = new HashMap<>();
        long now = 0;
        for (int i = 0; i < OPERATIONS; i++) {
            Bytes key = key("k".repeat(1 + random.nextInt(4)));
            NavigableMap<Long, @Nullable String> versions =
                    model.computeIfAbsent(key, ignored -> new TreeMap<>());
            // Whole seconds, so that some versions replace others.
            long time = Math.max(0, now + 1_000L * random.nextInt(-700, 20));
            if (random.nextInt(3) == 0) {
                assertThat(text(store.get(key, time)))
                        .isEqualTo(text(versions, time, now - history.toMillis()));
                continue;
            }
            String value = random.nextInt(4) == 0 ? null : "" + i;
            long end = store.put(key, value == null ? null : value(value), time);
            if (time < now - history.toMillis()) {
                assertThat(end).isEqualTo(VersionedKeyValueStore.PUT_RETURN_CODE_NOT_PUT);
                continue;
            }
            now = Math.max(now, time);
            versions.put(time, value);
            Long next = versions.higherKey(time);
            assertThat(end).isEqualTo(next == null ? -1 : next);
            if (random.nextInt(50) == 0) {
                store.commit(Map.of());
            }
            assertThat(between(store, key, now - history.toMillis(), now))
                    .isEqualTo(between(versions, now - history.toMillis(), now));
        }
        store.close();
    }

    private static @Nullable String text(@Nullable VersionedRecord<byte[]> version) {
        return version == null
                ? null
                : text(version.timestamp(), version.validTo(), new String(version.value(), UTF_8));
    }

    private static String text(long start, Optional<Long> end, String value) {
        return value + " from " + start + end.map(time -> " to " + time).orElse("");
    }

    /** Returns the model's value as of a time. The latest version never expires. */
    private static @Nullable String text(
            NavigableMap<Long, @Nullable String> versions, long time, long earliest) {
        Map.Entry<Long, @Nullable String> version = versions.floorEntry(time);
        if (version == null || version.getValue() == null) {
            return null;
        }
        Optional<Long> end = Optional.ofNullable(versions.higherKey(time));
        return end.isPresent() && time < earliest
                ? null
                : text(version.getKey(), end, version.getValue());
    }

    private static List<String> between(LogKVVersionedStore store, Bytes key, long from, long to) {
        MultiVersionedKeyQuery<Bytes, byte[]> query =
                MultiVersionedKeyQuery.<Bytes, byte[]>withKey(key)
                        .fromTime(Instant.ofEpochMilli(from))
                        .toTime(Instant.ofEpochMilli(to))
                        .withAscendingTimestamps();
        List<String> found = new ArrayList<>();
        try (VersionedRecordIterator<byte[]> versions =
                store.query(query, PositionBound.unbounded(), new QueryConfig(false)).getResult()) {
            versions.forEachRemaining(version -> found.add("" + text(version)));
        }
        return found;
    }

    private static List<String> between(
            NavigableMap<Long, @Nullable String> versions, long from, long to) {
        List<String> found = new ArrayList<>();
        versions.headMap(to, true)
                .forEach((start, value) -> {
                    Optional<Long> end = Optional.ofNullable(versions.higherKey(start));
                    if (value != null && end.orElse(Long.MAX_VALUE) > from) {
                        found.add(text(start, end, value));
                    }
                });
        return found;
    }

    /** A restart resets stream time, so a late put meets whatever history has not been removed. */
    @ParameterizedTest
    @ValueSource(longs = {3, 30, 61, 250, 600, 3_600, 3_601, 86_400})
    void history_isRemovedAtKafkasSegmentBoundaries(long seconds) {
        Duration history = Duration.ofSeconds(seconds);
        long segment =
                new RocksDbVersionedKeyValueBytesStoreSupplier("store", history.toMillis())
                        .segmentIntervalMs();
        long boundary = 7 * segment;
        LogKVVersionedStore store = open(history, /* isTransactional= */ false);
        store.put(key("removed"), value("1"), boundary - 10);
        store.put(key("kept"), value("1"), boundary - 10);
        store.put(key("removed"), null, boundary - 1);
        store.put(key("kept"), null, boundary);
        store.put(key("other"), value("1"), boundary + segment - 1 + history.toMillis());
        store.close();

        store = open(history, /* isTransactional= */ false);

        assertThat(store.get(key("removed"), boundary - 5)).isNull();
        assertThat(store.put(key("removed"), value("2"), boundary - 5)).isEqualTo(-1);
        assertThat(store.put(key("kept"), value("2"), boundary - 5)).isEqualTo(boundary);
        store.close();
    }

    @Test
    void lateDeletion_isKeptUntilTheNextVersionBegins() {
        Duration history = Duration.ofMinutes(10);
        LogKVVersionedStore store = open(history, /* isTransactional= */ false);
        store.put(key("a"), value("1"), 500_000);
        store.put(key("a"), null, 100_000);
        store.put(key("other"), value("1"), 900_000);
        store.close();

        store = open(history, /* isTransactional= */ false);

        assertThat(store.put(key("a"), value("2"), 50_000)).isEqualTo(100_000);
        assertThat(store.get(key("a"), 100_000)).isNull();
        store.close();
    }

    /** The differential test cannot cover this: Kafka's store misses versions that end later. */
    @Test
    void toTime_isInclusive_andFindsVersionsThatEndLater() {
        LogKVVersionedStore store = open(Duration.ofMinutes(10), /* isTransactional= */ false);
        store.put(key("a"), value("1"), 1_000);
        store.put(key("a"), value("2"), 200_000);
        store.put(key("a"), null, 300_000);
        store.put(key("a"), value("3"), 400_000);
        String first = "1 from 1000 to 200000";
        String second = "2 from 200000 to 300000";

        assertThat(between(store, key("a"), 0, 999)).isEmpty();
        assertThat(between(store, key("a"), 0, 1_000)).containsExactly(first);
        assertThat(between(store, key("a"), 0, 199_999)).containsExactly(first);
        assertThat(between(store, key("a"), 0, 200_000)).containsExactly(first, second);
        assertThat(between(store, key("a"), 300_000, 399_999)).isEmpty();
        assertThat(between(store, key("a"), 200_000, 400_000))
                .containsExactly(second, "3 from 400000");
        store.close();
    }

    @Test
    void versions_areFoundAfterAChangeOfTheHistory() {
        LogKVVersionedStore hours = open(Duration.ofHours(3), /* isTransactional= */ false);
        hours.put(key("a"), value("1"), 1_000_000);
        hours.put(key("a"), value("2"), 9_000_000);
        hours.close();

        LogKVVersionedStore days = open(Duration.ofDays(3), /* isTransactional= */ false);

        assertThat(text(days.get(key("a"), 1_000_000))).isEqualTo("1 from 1000000 to 9000000");
        assertThat(text(days.get(key("a")))).isEqualTo("2 from 9000000");
        days.close();
    }

    @Test
    void join_findsTheValueOfTheTimeOfARecord() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .join(
                        builder.<String, String>table(
                                "prices",
                                Materialized.as(
                                        LogKVStores.versionedKeyValueStore(
                                                "prices", Duration.ofHours(1)))),
                        (order, price) -> order + " at " + price)
                .to("bills");
        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "application");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "localhost:1");
        settings.put(StreamsConfig.STATE_DIR_CONFIG, instance.toString());
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), settings)) {
            TestInputTopic<String, String> prices =
                    driver.createInputTopic(
                            "prices", Serdes.String().serializer(), Serdes.String().serializer());
            prices.pipeInput("tea", "3", 1_000);
            prices.pipeInput("tea", "4", 2_000);
            driver.createInputTopic(
                            "orders", Serdes.String().serializer(), Serdes.String().serializer())
                    .pipeInput("tea", "2 cups", 1_500);

            assertThat(
                            driver.createOutputTopic(
                                            "bills",
                                            Serdes.String().deserializer(),
                                            Serdes.String().deserializer())
                                    .readValue())
                    .isEqualTo("2 cups at 3");
        }
    }
}
