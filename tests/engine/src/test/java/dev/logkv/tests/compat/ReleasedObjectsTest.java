package dev.logkv.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Backup;
import dev.logkv.Codec;
import dev.logkv.ContinuousBackup.Policy;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.build.GoldenArchive;
import dev.logkv.build.Releases;
import dev.logkv.encryption.TinkCipher;
import dev.logkv.testkit.golden.GoldenKind;
import dev.logkv.tests.backup.MemoryBucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build restores and extends the backup repositories with a head that a release
 * wrote. Each has two backups, of which the second has grown by a copy of the log. {@link #main}
 * generated them; never change what it writes.
 */
@Tag("slow")
@Tag("portable")
class ReleasedObjectsTest {

    /** Keys that each of the three phases adds. */
    private static final int KEYS = 50;

    private static final TinkCipher CIPHER = new TinkCipher(List.of(new byte[32]));

    /** The kinds of repository. Each has a directory in the archive, named after it. */
    enum Kind {
        BUCKET,
        ENCRYPTED_BUCKET,
        ENCRYPTED_DIRECTORY;

        Backup open(Path directory, MemoryBucket bucket) {
            return switch (this) {
                case BUCKET -> Backup.in(bucket.client());
                case ENCRYPTED_BUCKET -> Backup.in(bucket.client()).encrypted(CIPHER);
                case ENCRYPTED_DIRECTORY -> Backup.in(directory).encrypted(CIPHER);
            };
        }
    }

    @TempDir private Path root;

    /** Writes the archive named by the argument. Run it with the engine of a release. */
    public static void main(String[] args) throws IOException {
        Path archived = Files.createTempDirectory("golden");
        for (Kind kind : Kind.values()) {
            Path directory = Files.createDirectory(archived.resolve(kind.name()));
            var bucket = new MemoryBucket();
            backUpThreePhases(kind.open(directory, bucket));
            for (Map.Entry<String, byte[]> object : bucket.objects.entrySet()) {
                Files.write(directory.resolve(object.getKey()), object.getValue());
            }
        }
        GoldenArchive.pack(archived, Path.of(args[0]));
    }

    static Stream<Arguments> repositories() throws IOException {
        return Releases.goldenFiles("objects").stream()
                .flatMap(file -> Stream.of(Kind.values()).map(kind -> Arguments.of(file, kind)));
    }

    @ParameterizedTest
    @MethodSource("repositories")
    void repository_restoresEachPoint_andIsExtendedByTheRestoredStore(String archive, Kind kind)
            throws IOException {
        Backup backups = unpack(archive, kind);
        long first = backups.list().backups().getFirst().sequence();

        assertThat(backups.verify().sound()).containsExactly(1L, 2L);
        assertHolds(backups.restore(root.resolve("first"), 1).store(), KEYS);
        assertHolds(backups.restoreUntil(root.resolve("within"), first + 7).store(), KEYS + 7);
        Path newest = backups.restore(root.resolve("newest")).store();
        assertHolds(newest, 3 * KEYS);

        try (LogKV db = LogKV.open(newest, GoldenKind.CLOSED.options())) {
            expected(3 * KEYS, 4 * KEYS).forEach(entries(db)::put);
        }
        backups.create(newest);

        assertThat(backups.verify().isSound()).isTrue();
        assertHolds(backups.restore(root.resolve("extended")).store(), 4 * KEYS);
    }

    @ParameterizedTest
    @MethodSource("repositories")
    void repository_isPrunedByAge_andKeepsEachTimeOfThePeriod(String archive, Kind kind)
            throws IOException {
        Backup backups = unpack(archive, kind);
        Instant first = backups.list().backups().getFirst().made();
        Path store = backups.restore(root.resolve("newest")).store();
        long sequence = backups.restoreUntil(root.resolve("before"), first).sequence();
        Duration age = Duration.between(first, Instant.now());

        backups.start(store, new Policy(age.plusHours(1), Duration.ofSeconds(1), 1 << 20)).close();

        assertThat(backups.restoreUntil(root.resolve("after"), first).sequence())
                .isEqualTo(sequence);
        assertThat(backups.verify().sound()).containsExactly(1L, 2L, 3L);
    }

    private Backup unpack(String archive, Kind kind) throws IOException {
        GoldenArchive.unpack(archive, root);
        Path directory = root.resolve(kind.name());
        var bucket = new MemoryBucket();
        try (var files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                bucket.objects.put(String.valueOf(file.getFileName()), Files.readAllBytes(file));
            }
        }
        return kind.open(directory, bucket);
    }

    private static void backUpThreePhases(Backup backups) throws IOException {
        Path store = Files.createTempDirectory("golden");
        try (LogKV db = LogKV.open(store, GoldenKind.CLOSED.options())) {
            backups.keepLog(store, 1 << 30);
            expected(0, KEYS).forEach(entries(db)::put);
            db.sync();
            backups.create(store);
            expected(KEYS, 2 * KEYS).forEach(entries(db)::put);
            db.flush();
            backups.follow(
                    store,
                    Duration.ofDays(1),
                    10,
                    newest -> {
                        if (entries(db).size() == 2 * KEYS) {
                            expected(2 * KEYS, 3 * KEYS).forEach(entries(db)::put);
                            db.sync();
                        }
                        return newest.sequence() < db.stats().sequence();
                    });
        }
    }

    private static void assertHolds(Path store, int keys) {
        assertThat(LogKV.verify(store).problems()).isEmpty();
        try (LogKV db = LogKV.open(store, GoldenKind.CLOSED.options())) {
            assertThat(entries(db)).isEqualTo(expected(0, keys));
        }
    }

    private static Map<Integer, String> entries(LogKV db) {
        return db.asMap(KeyCodec.ofInt(), Codec.ofString());
    }

    /** Every fifth value is large enough to be stored outside the tables. */
    private static Map<Integer, String> expected(int from, int to) {
        Map<Integer, String> entries = new TreeMap<>();
        for (int key = from; key < to; key++) {
            entries.put(key, ("value " + key).repeat(key % 5 == 0 ? 300 : 1));
        }
        return entries;
    }
}
