package dev.logkv.kafka.streams.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the same random application on RocksDB's stores and on LogKV's. Output, changelogs, query
 * results and positions must be equal, in the same order.
 */
@Tag("slow")
@Tag("portable")
@DisabledIfSystemProperty(
        named = "user.language.format",
        matches = "ar",
        disabledReason = "Kafka Streams rejects its own node names with Arabic digits")
@DisabledIfSystemProperty(
        named = "logkv.standIn",
        matches = ".+",
        disabledReason = "RocksDB would load the native library of the imitated system")
class DifferentialTest {

    /** The number of input records in a run, more than 40. */
    private static final int STEPS = Effort.of(50, 90);

    /**
     * Beyond every retention. Not further, because Kafka's caches visit each segment on the way.
     */
    private static final long FAR_MILLIS = Duration.ofDays(1).toMillis();

    @TempDir(factory = InMemoryIfPossible.class)
    private Path directory;

    /** On a disk, most of the time goes to the fsyncs with which RocksDB opens each segment. */
    static final class InMemoryIfPossible implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
                throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory) && memory.toFile().getUsableSpace() > 1 << 30
                    ? Files.createTempDirectory(memory, "junit")
                    : Files.createTempDirectory("junit");
        }
    }

    /** Each seed runs every shape that {@code -Dlogkv.only} selects. */
    static Stream<Arguments> runs() {
        List<Shape> shapes =
                Stream.of(Shape.values()).filter(shape -> Effort.selects(shape.name())).toList();
        int count = shapes.size();
        assertThat(shapes).as("shapes named %s", Effort.only()).isNotEmpty();
        return Budget.start(count)
                .rounds()
                .mapToObj(run ->
                        Arguments.of(
                                shapes.get((int) (run % count)), Effort.seed(0) + run / count));
    }

    /** The short run, of the shape that the seed selects. */
    @Test
    void results_ofOneShape_equalThoseOfRocksDB() {
        long seed = Effort.seed(0);
        results_equalThoseOfRocksDB(
                Shape.values()[Math.floorMod(seed, Shape.values().length)], seed);
    }

    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("runs")
    @Tag("long")
    void results_equalThoseOfRocksDB(Shape shape, long seed) {
        long mixed = new SplittableRandom(seed * 100 + shape.ordinal()).nextLong();
        List<String> expected = run(StoreFamily.ROCKSDB, shape, mixed);
        List<String> actual = run(StoreFamily.LOGKV, shape, mixed);

        int same = 0;
        while (same < Math.min(expected.size(), actual.size())
                && expected.get(same).equals(actual.get(same))) {
            same++;
        }
        List<String> steps =
                expected.subList(0, same).stream().filter(line -> line.startsWith("#")).toList();
        assertThat(actual.subList(same, Math.min(same + 1, actual.size())))
                .as(
                        "-Dlogkv.only=%s -Dlogkv.seed=%d, after\n%s\n",
                        shape, seed, String.join("\n", steps))
                .isEqualTo(expected.subList(same, Math.min(same + 1, expected.size())));
        assertThat(expected).anyMatch(line -> line.contains("-changelog "));
    }

    private List<String> run(StoreFamily stores, Shape shape, long seed) {
        List<String> lines = new ArrayList<>();
        Consumer<String> results = line -> lines.add(Keys.abbreviate(line));
        Random random = new Random(seed);
        Map<String, Object> chosen = randomSettings(random);
        if (shape == Shape.SESSIONS_FINAL && "HEADERS".equals(chosen.get("dsl.store.format"))) {
            // It would add headers, which Kafka's time-ordered session store loses.
            chosen.remove("__iq.consistency.offset.vector.enabled__");
        }
        results.accept("# " + chosen);
        Properties settings = new Properties();
        settings.putAll(chosen);
        settings.put("application.id", "app");
        settings.put("state.dir", directory.resolve(stores.name()).toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("max.task.idle.ms", -1);
        settings.put("dsl.store.suppliers.class", stores.dslSuppliers());
        try (Application application =
                new Application(
                        () -> Topologies.build(shape, stores, ~seed, results), settings, results)) {
            drive(application, shape, random, results);
        }
        return lines;
    }

    private static Map<String, Object> randomSettings(Random random) {
        Map<String, Object> settings = new TreeMap<>();
        settings.put(
                "statestore.cache.max.bytes", new int[] {0, 2_000, 10 << 20}[random.nextInt(3)]);
        settings.put("enable.transactional.statestores", random.nextBoolean());
        settings.put("dsl.store.format", random.nextInt(3) == 0 ? "HEADERS" : "DEFAULT");
        settings.put("__iq.consistency.offset.vector.enabled__", random.nextBoolean());
        long emitMillis = random.nextBoolean() ? 0 : 1_000;
        settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", emitMillis);
        settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", emitMillis);
        settings.put(
                "processing.guarantee",
                random.nextInt(3) == 0 ? "exactly_once_v2" : "at_least_once");
        return settings;
    }

    private static void drive(
            Application application, Shape shape, Random random, Consumer<String> results) {
        long now = random.nextBoolean() ? 0 : 3_600_000;
        // Every run has these three, in any order, and one more restart after the far future.
        int future = random.nextInt(20, STEPS - 20);
        int restart = random.nextInt(10, STEPS);
        int restore = random.nextInt(10, STEPS);
        for (int step = 0; step < STEPS; step++) {
            now += random.nextInt(30) == 0 ? 300_000 : 1_000L * random.nextInt(12);
            long lateSeconds =
                    switch (random.nextInt(10)) {
                        case 0 -> random.nextInt(1_200);
                        case 1, 2, 3 -> random.nextInt(90);
                        default -> 0;
                    };
            long time = step == future ? now + FAR_MILLIS : Math.max(0, now - 1_000 * lateSeconds);
            String topic = random.nextBoolean() ? "left" : "right";
            String key = Keys.next(random);
            String value = random.nextInt(8) == 0 && step != future ? null : "v" + step;
            results.accept("# " + topic + " " + key + "=" + value + " at " + time);
            application.process(topic, key, value, time);
            if (random.nextInt(3) == 0) {
                results.accept("# commit");
                application.commit(Duration.ofMillis(random.nextInt(1_500)));
            }
            if (step == restart && step % 2 == 0) {
                results.accept("# unclean stop");
                stopUncleanly(application, topic, key, time);
            } else if (step == restart || step == future + 4) {
                results.accept("# restart");
                application.restart();
            }
            if (step == restore) {
                results.accept("# restore");
                int batch = random.nextInt(1, 40);
                // Within a batch, Kafka's versioned store skips deletions that the batch makes
                // expire, and so brings deleted keys back.
                application.restoreFromChangelogs(shape.hasVersionedStore() ? 1 : batch);
            }
            if (random.nextInt(5) == 0 || step == STEPS - 1) {
                StoreReader reader =
                        new StoreReader(
                                random, now, step >= Math.min(restart, future + 4), results);
                results.accept("# " + reader);
                application.stores().values().forEach(reader::read);
            }
        }
    }

    /**
     * Stops with an uncommitted update, insertion and deletion. They do not advance stream time:
     * Kafka's transactional stores remove expired segments at once, and cannot roll that back.
     */
    private static void stopUncleanly(
            Application application, String topic, String key, long time) {
        application.process(topic, key, "committed", time);
        application.drainCaches();
        application.process(topic, key, "updated", time);
        application.process(topic, key + "+", "inserted", time);
        application.process(topic, Keys.of("" + time), null, time);
        application.restartUncleanly();
    }
}
