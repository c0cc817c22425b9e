package dev.logkv.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.FeedStart;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.build.GoldenArchive;
import dev.logkv.build.Releases;
import dev.logkv.testkit.golden.GoldenKind;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build can use a backup repository, a checkpoint, holds, a retained bulk load and
 * encoded values that a release wrote. {@link #main} generated them; never change what it writes.
 */
@Tag("slow")
@Tag("portable")
@ParameterizedClass
@MethodSource("archives")
class ReleasedFilesTest {

    /** Keys that each phase adds. Phase 2 is a bulk load. */
    private static final int KEYS = 50;

    private static final Options OPTIONS = GoldenKind.CLOSED.options();

    private record Key(
            String text,
            int small,
            long large,
            double real,
            boolean flag,
            Instant time,
            UUID id,
            BigInteger huge,
            DayOfWeek day) {}

    private record Value(Key nested, BigDecimal price, Optional<String> note, List<Long> counts) {}

    private static final Key KEY =
            new Key(
                    "é\0€",
                    -5,
                    1L << 40,
                    -0.25,
                    true,
                    Instant.ofEpochSecond(7, 9),
                    new UUID(-1, 2),
                    BigInteger.TEN.pow(30).negate(),
                    DayOfWeek.FRIDAY);
    private static final Value VALUE =
            new Value(KEY, new BigDecimal("12.50"), Optional.empty(), List.of(1L, -1L));

    @Parameter private String archive;

    @TempDir private Path root;

    /** Writes the archive named by the argument. Run it with the engine of a release. */
    public static void main(String[] args) throws IOException {
        Path root = Files.createTempDirectory("golden");
        Path store = root.resolve("store");
        Backup backups = Backup.in(root.resolve("backups"));
        try (LogKV db = LogKV.open(store, OPTIONS)) {
            backups.keepLog(store, 1 << 30);
            typed(db, "ascending").put(KEY, VALUE);
            typed(db, "descending").put(KEY, VALUE);
            write(0, db::put);
            db.sync();
            backups.create(store);
            try (ChangeFeed feed = db.changes("Search index", FeedStart.now())) {
                feed.keep(1 << 30, Duration.ofDays(100 * 365));
                feed.acknowledge();
            }
            write(1, db::put);
            db.flush();
            db.load(load -> write(2, load::put));
            db.checkpoint(root.resolve("checkpoint"));
            write(3, db::put);
            db.sync();
            backups.create(store);
        }
        GoldenArchive.pack(root, Path.of(args[0]));
    }

    static List<String> archives() throws IOException {
        return Releases.goldenFiles("files");
    }

    @BeforeEach
    void unpack() throws IOException {
        GoldenArchive.unpack(archive, root);
    }

    @Test
    void storeAndCheckpoint_areComplete() {
        assertHolds(root.resolve("store"), 4 * KEYS);
        assertHolds(root.resolve("checkpoint"), 3 * KEYS);
    }

    @Test
    void namedFeed_resumesAcrossTheLoad() {
        List<Change> expected = new ArrayList<>();
        for (int phase = 1; phase <= 3; phase++) {
            write(phase, (key, value) -> expected.add(new Change.Put("", key, value, null)));
        }
        List<Change> found = new ArrayList<>();
        try (LogKV db = LogKV.open(root.resolve("store"), OPTIONS);
                ChangeFeed feed = db.changes("Search index", FeedStart.now())) {
            for (ChangeBatch batch = feed.next(); batch != null; batch = feed.next()) {
                found.addAll(batch.changes());
            }
        }
        assertThat(found).isEqualTo(expected);
    }

    @Test
    void backups_restoreByNumberSequenceAndTime() {
        Backup backups = Backup.in(root.resolve("backups"));
        List<Backup.Entry> all = backups.list().backups();

        assertThat(backups.verify().sound()).containsExactly(1L, 2L, 3L);
        assertHolds(backups.restore(root.resolve("first"), 1).store(), KEYS);
        assertHolds(backups.restore(root.resolve("before-load"), 2).store(), 2 * KEYS);
        assertHolds(
                backups.restoreUntil(root.resolve("sequence"), all.getFirst().sequence() + 7)
                        .store(),
                KEYS + 7);
        assertHolds(
                backups.restoreUntil(root.resolve("time"), all.getLast().time()).store(), 4 * KEYS);
    }

    /** On the release's host the backup continues its series, and elsewhere it starts another. */
    @Test
    void backups_canBeExtendedWithoutAdoption() {
        Backup backups = Backup.in(root.resolve("backups"));
        try (LogKV db = LogKV.open(root.resolve("store"), OPTIONS)) {
            write(4, db::put);
        }
        backups.create(root.resolve("store"));

        assertThat(backups.verify().sound()).containsExactly(1L, 2L, 3L, 4L);
        assertHolds(backups.restore(root.resolve("old"), 3).store(), 4 * KEYS);
        assertHolds(backups.restore(root.resolve("new"), 4).store(), 5 * KEYS);
    }

    @Test
    void backups_canBeExtendedAndPruned() {
        Backup backups = Backup.in(root.resolve("backups"));
        try (LogKV db = LogKV.open(root.resolve("store"), OPTIONS)) {
            write(4, db::put);
        }
        backups.adopting().create(root.resolve("store")); // the release ran on another host
        backups.prune(2);

        assertThat(backups.verify().isSound()).isTrue();
        assertHolds(backups.restore(root.resolve("old"), 3).store(), 4 * KEYS);
        assertHolds(backups.restore(root.resolve("new")).store(), 5 * KEYS);
    }

    private static void assertHolds(Path store, int keys) {
        assertThat(LogKV.verify(store).problems()).isEmpty();
        try (LogKV db = LogKV.open(store, OPTIONS)) {
            Map<Integer, String> expected = new TreeMap<>();
            IntStream.range(0, keys).forEach(key -> expected.put(key, value(key)));
            assertThat(db.asMap(KeyCodec.ofInt(), Codec.ofString())).isEqualTo(expected);
            for (String order : List.of("ascending", "descending")) {
                assertThat(typed(db, order).keySet()).containsExactly(KEY);
                assertThat(typed(db, order).get(KEY)).isEqualTo(VALUE);
            }
        }
    }

    private static Map<Key, Value> typed(LogKV db, String order) {
        KeyCodec<Key> keys = KeyCodec.ofRecord(MethodHandles.lookup(), Key.class);
        return db.bucket(order)
                .asMap(
                        order.equals("ascending") ? keys : keys.reversed(),
                        Codec.ofRecord(MethodHandles.lookup(), Value.class));
    }

    private static void write(int phase, BiConsumer<byte[], byte[]> put) {
        for (int key = phase * KEYS; key < (phase + 1) * KEYS; key++) {
            put.accept(KeyCodec.ofInt().encode(key), Codec.ofString().encode(value(key)));
        }
    }

    /** Every fifth value is large enough to be stored outside the tables. */
    private static String value(int key) {
        return ("value " + key).repeat(key % 5 == 0 ? 300 : 1);
    }
}
