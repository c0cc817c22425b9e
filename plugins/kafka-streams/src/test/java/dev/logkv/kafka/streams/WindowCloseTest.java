package dev.logkv.kafka.streams;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order and the cost of {@code EmitStrategy.onWindowClose}. */
@DisabledIfSystemProperty(
        named = "user.language.format",
        matches = "ar",
        disabledReason = "Kafka Streams rejects its own node names with Arabic digits")
@Tag("slow")
@Tag("portable")
class WindowCloseTest {

    private static final int RECORDS = 150;
    private static final Duration WEEK = Duration.ofDays(7);

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"time", "sliding", "session"})
    void emit_isInTimeOrder_andScansNoMoreWithALongerRetention(String kind) {
        Run brief = new Run(directory, kind, Duration.ofMinutes(1), true);
        Run week = new Run(directory, kind, WEEK, true);

        assertThat(week.call()).hasSizeGreaterThan(RECORDS / 2).isSorted().isEqualTo(brief.call());
        assertThat(week.scanned)
                .isLessThanOrEqualTo(brief.scanned)
                .isBetween(RECORDS / 2L, 6L * RECORDS);
    }

    @Test
    void suppliedSessionStore_emitsInTimeOrder() {
        assertThat(new Run(directory, "supplied session", WEEK, true).call())
                .isSorted()
                .isEqualTo(new Run(directory, "session", WEEK, true).call());
    }

    @Test
    void withoutRocksDB_emitIsInTimeOrder_unlessTimeWindowsAreCached() throws Exception {
        ClassLoader loader = new IsolatedClassLoader(name -> name.startsWith("org.rocksdb."));
        try (Warnings warnings = new Warnings()) {
            assertThat(runIn(loader, "time", false)).hasSizeGreaterThan(RECORDS / 2).isSorted();
            assertThat(runIn(loader, "session", true)).hasSizeGreaterThan(RECORDS / 2).isSorted();
            assertThat(warnings.messages()).isEmpty();

            Callable<List<Long>> cached = create(loader, "time", true);
            assertThat(callIn(loader, cached))
                    .containsExactlyInAnyOrderElementsOf(
                            new Run(directory, "time", WEEK, true).call());
            assertThat(((LongSupplier) cached).getAsLong()).isBetween(RECORDS / 2L, 2L * RECORDS);
            assertThat(warnings.messages())
                    .singleElement()
                    .asString()
                    .contains("key order", "withCachingDisabled", "rocksdbjni");
        }
    }

    private List<Long> runIn(ClassLoader loader, String kind, boolean isCached) throws Exception {
        return callIn(loader, create(loader, kind, isCached));
    }

    // The class is Run, but from another class loader.
    @SuppressWarnings("unchecked")
    private Callable<List<Long>> create(ClassLoader loader, String kind, boolean isCached)
            throws Exception {
        var constructor =
                loader.loadClass(Run.class.getName())
                        .getDeclaredConstructor(
                                Path.class, String.class, Duration.class, boolean.class);
        constructor.setAccessible(true);
        return (Callable<List<Long>>) constructor.newInstance(directory, kind, WEEK, isCached);
    }

    private static List<Long> callIn(ClassLoader loader, Callable<List<Long>> run)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return run.call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Counts a new key each second, in descending key order. Several windows close at a time. */
    static final class Run implements Callable<List<Long>>, LongSupplier {
        private final Path directory;
        private final String kind;
        private final Duration retention;
        private final boolean isCached;

        /** The steps of all scans. */
        long scanned;

        Run(Path directory, String kind, Duration retention, boolean isCached) {
            this.directory = directory;
            this.kind = kind;
            this.retention = retention;
            this.isCached = isCached;
        }

        /** Returns {@link #scanned}, also to a test of another class loader. */
        @Override
        public long getAsLong() {
            return scanned;
        }

        /** Returns the ends of the emitted windows. */
        @Override
        public List<Long> call() {
            List<Long> ends = new ArrayList<>();
            StreamsBuilder builder = new StreamsBuilder();
            count(builder.<String, String>stream("in").groupByKey())
                    .toStream()
                    .foreach((window, ignored) -> ends.add(window.window().end()));
            Properties settings = new Properties();
            settings.put("application.id", "app");
            settings.put("state.dir", directory.toString());
            settings.put("default.key.serde", Serdes.StringSerde.class);
            settings.put("default.value.serde", Serdes.StringSerde.class);
            settings.put("dsl.store.suppliers.class", LogKVDslStoreSuppliers.class);
            settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", 1_000L);
            try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), settings)) {
                TestInputTopic<String, String> in =
                        driver.createInputTopic(
                                "in", new StringSerializer(), new StringSerializer());
                for (int second = 0; second < RECORDS; second++) {
                    in.pipeInput("k" + (999 - second), "v", second * 1_000L);
                    driver.advanceWallClockTime(Duration.ofMillis(200));
                }
                scanned =
                        requireNonNull(SharedStore.find(directory.resolve("app"))).scanned().sum();
            }
            return ends;
        }

        private KTable<Windowed<String>, Long> count(KGroupedStream<String, String> groups) {
            Duration size = Duration.ofSeconds(2);
            EmitStrategy emit = EmitStrategy.onWindowClose();
            return switch (kind) {
                case "time" ->
                        groups.windowedBy(TimeWindows.ofSizeWithNoGrace(size))
                                .emitStrategy(emit)
                                .count(store());
                case "sliding" ->
                        groups.windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(size))
                                .emitStrategy(emit)
                                .count(store());
                default ->
                        groups.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(size))
                                .emitStrategy(emit)
                                .count(
                                        kind.equals("session")
                                                ? store()
                                                : Materialized.as(
                                                        LogKVStores.sessionStore(
                                                                "store", retention)));
            };
        }

        private <S extends StateStore> Materialized<String, Long, S> store() {
            Materialized<String, Long, S> store =
                    Materialized.<String, Long, S>as("store").withRetention(retention);
            return isCached ? store : store.withCachingDisabled();
        }
    }
}
