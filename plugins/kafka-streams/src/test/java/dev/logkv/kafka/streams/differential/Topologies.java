package dev.logkv.kafka.streams.differential;

import java.time.Duration;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.ValueJoiner;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowStore;

/**
 * Builds a topology of a shape, with parameters from a seed. It reads the topics "left" and
 * "right". Stores whose names begin with "q-" have strings as keys and are queried.
 */
final class Topologies {

    private static final Duration HISTORY = Duration.ofMinutes(10);

    private static final Duration SIZE = Duration.ofMinutes(1);
    private static final Serde<String> TEXT = Serdes.String();
    private static final ValueJoiner<String, String, String> BOTH = (a, b) -> a + "&" + b;

    private final StreamsBuilder builder = new StreamsBuilder();
    private final StoreFamily stores;
    private final Consumer<String> results;
    private final Random random;
    private final Duration grace;
    private final Duration retention;

    private Topologies(StoreFamily stores, long seed, Consumer<String> results) {
        this.stores = stores;
        this.results = results;
        this.random = new Random(seed);
        this.grace = Duration.ofSeconds(new int[] {0, 45, 240}[random.nextInt(3)]);
        this.retention = grace.plus(SIZE.multipliedBy(random.nextBoolean() ? 2 : 20));
    }

    static Topology build(Shape shape, StoreFamily stores, long seed, Consumer<String> results) {
        Topologies topologies = new Topologies(stores, seed, results);
        topologies.add(shape);
        return topologies.builder.build();
    }

    private void add(Shape shape) {
        EmitStrategy emit =
                shape.name().endsWith("_FINAL")
                        ? EmitStrategy.onWindowClose()
                        : EmitStrategy.onWindowUpdate();
        TimeWindows tumbling = TimeWindows.ofSizeAndGrace(SIZE, grace);
        switch (shape) {
            case AGGREGATIONS -> aggregations();
            case TUMBLING, TUMBLING_FINAL -> record(windows(tumbling, emit));
            case HOPPING, HOPPING_FINAL ->
                    record(windows(tumbling.advanceBy(SIZE.dividedBy(3)), emit));
            case SLIDING, SLIDING_FINAL ->
                    record(
                            groups().windowedBy(
                                            SlidingWindows.ofTimeDifferenceAndGrace(SIZE, grace))
                                    .emitStrategy(emit)
                                    .reduce(Topologies::fold, windowStore()));
            case SESSIONS, SESSIONS_FINAL -> sessions(emit);
            case SUPPRESSED ->
                    record(
                            windows(tumbling, emit)
                                    .suppress(
                                            Suppressed.untilWindowCloses(
                                                    Suppressed.BufferConfig.unbounded())));
            case STREAM_JOIN -> streamJoin();
            case TABLE_JOINS -> {
                KTable<String, String> right = builder.table("right", Materialized.as("q-right"));
                KStream<String, String> left = builder.stream("left");
                tableJoins(left, left.toTable(Materialized.as("q-left")), right);
                record(
                        left.leftJoin(
                                builder.<String, String>globalTable(
                                        "global", Materialized.as("q-global")),
                                (key, ignored) -> key,
                                BOTH));
            }
            case FOREIGN_KEY_JOIN -> foreignKeyJoin();
            case VERSIONED_JOINS -> versionedJoins();
            case PROCESSOR -> processor();
        }
    }

    private KGroupedStream<String, String> groups() {
        return builder.<String, String>stream("left")
                .merge(builder.stream("right"))
                .groupByKey(Grouped.with(TEXT, TEXT));
    }

    private void aggregations() {
        KTable<String, String> folded =
                groups().reduce(Topologies::fold, Materialized.as(stores.plain("q-plain")));
        record(folded);
        record(
                folded.groupBy((key, value) -> KeyValue.pair(Keys.of(value), key))
                        .count(Materialized.as("q-counts")));
    }

    private KTable<Windowed<String>, String> windows(TimeWindows windows, EmitStrategy emit) {
        return groups().windowedBy(windows)
                .emitStrategy(emit)
                .reduce(Topologies::fold, windowStore());
    }

    /** Half of them have the shortest retention, so that windows expire as they close. */
    private Materialized<String, String, WindowStore<Bytes, byte[]>> windowStore() {
        Materialized<String, String, WindowStore<Bytes, byte[]>> store =
                Materialized.as("q-windows");
        return random.nextBoolean() ? store : store.withRetention(retention);
    }

    private void sessions(EmitStrategy emit) {
        Materialized<String, String, SessionStore<Bytes, byte[]>> store =
                Materialized.as("q-sessions");
        record(
                groups().windowedBy(
                                SessionWindows.ofInactivityGapAndGrace(SIZE.dividedBy(2), grace))
                        .emitStrategy(emit)
                        .reduce(
                                Topologies::fold,
                                random.nextBoolean() ? store : store.withRetention(retention)));
    }

    private void streamJoin() {
        KStream<String, String> left = builder.stream("left");
        KStream<String, String> right = builder.stream("right");
        JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(SIZE, grace);
        StreamJoined<String, String, String> names =
                StreamJoined.with(TEXT, TEXT, TEXT).withStoreName("q-join");
        record(
                switch (random.nextInt(3)) {
                    case 0 -> left.join(right, BOTH, windows, names);
                    case 1 -> left.leftJoin(right, BOTH, windows, names);
                    default -> left.outerJoin(right, BOTH, windows, names);
                });
    }

    private void tableJoins(
            KStream<String, String> stream,
            KTable<String, String> left,
            KTable<String, String> right) {
        record(stream.join(right, BOTH));
        record(stream.leftJoin(right, BOTH));
        record(left.join(right, BOTH));
        record(left.leftJoin(right, BOTH));
        record(left.outerJoin(right, BOTH, Materialized.as("q-joined")));
    }

    private void versionedJoins() {
        KStream<String, String> left = builder.stream("left");
        KTable<String, String> right =
                builder.table("right", Materialized.as(stores.versions("q-right", HISTORY)));
        tableJoins(left, left.toTable(Materialized.as(stores.versions("q-left", HISTORY))), right);
        if (random.nextBoolean()) {
            record(left.join(right, BOTH, Joined.with(TEXT, TEXT, TEXT, "delayed", grace)));
        }
    }

    private void foreignKeyJoin() {
        KTable<String, String> left = builder.table("left", Materialized.as("q-left"));
        KTable<String, String> right = builder.table("right", Materialized.as("q-right"));
        record(
                random.nextBoolean()
                        ? left.join(right, Keys::of, BOTH)
                        : left.leftJoin(right, Keys::of, BOTH));
    }

    private void processor() {
        builder.addStateStore(Stores.keyValueStoreBuilder(stores.plain("q-plain"), TEXT, TEXT));
        builder.addStateStore(
                Stores.windowStoreBuilder(
                        stores.windows("q-windows", retention, SIZE, random.nextBoolean()),
                        TEXT,
                        TEXT));
        builder.addStateStore(
                Stores.sessionStoreBuilder(stores.sessions("q-sessions", retention), TEXT, TEXT));
        builder.addStateStore(
                Stores.versionedKeyValueStoreBuilder(
                        stores.versions("q-versions", HISTORY), TEXT, TEXT));
        builder.<String, String>stream("left")
                .merge(builder.stream("right"))
                .process(
                        () -> new StoreWriter(results),
                        "q-plain",
                        "q-windows",
                        "q-sessions",
                        "q-versions");
    }

    /** Depends on the order of its arguments, and stays short. */
    private static String fold(String left, String right) {
        return Integer.toHexString((left + right).hashCode());
    }

    private <K, V> void record(KTable<K, V> table) {
        record(table.toStream());
    }

    private <K, V> void record(KStream<K, V> stream) {
        Processor<K, V, Void, Void> sink =
                out ->
                        results.accept(
                                "out " + out.key() + "=" + out.value() + " at " + out.timestamp());
        ProcessorSupplier<K, V, Void, Void> supplier = () -> sink::process;
        stream.process(supplier);
    }
}
