package dev.logkv.tests.readonly;

import static dev.logkv.build.Needs.Capability.POSIX_ATTRIBUTES;
import static dev.logkv.build.Needs.Capability.REPLACING_OPEN_FILES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Checkpoint;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.build.Effort;
import dev.logkv.build.Needs;
import dev.logkv.tests.support.TreeStore;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests read-only stores, mostly with a writer in the same process: refresh, snapshots, checkpoints
 * and rejected writes.
 */
@Tag("slow")
class ReadOnlyStoreTest {

    private static final int KEYS = 400;

    @TempDir private Path temp;

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static Map<String, Map<Integer, Integer>> content(LogKV db) {
        Map<String, Map<Integer, Integer>> content =
                new HashMap<>(Map.of("", TreeStore.content(db)));
        for (String name : db.bucketNames()) {
            content.put(name, TreeStore.content(Objects.requireNonNull(db.findBucket(name))));
        }
        return content;
    }

    /** Performs a random write or maintenance operation. */
    private static void change(LogKV db, SplittableRandom random) {
        Bucket bucket = random.nextBoolean() ? db : db.bucket("bucket " + random.nextInt(3));
        switch (random.nextInt(40)) {
            case 0 -> db.flush();
            case 1 -> db.compact();
            case 2 -> db.dropBucket("bucket " + random.nextInt(3));
            case 3 -> bucket.deleteRange(Range.of(key(random.nextInt(KEYS)), key(KEYS / 2)));
            case 4 -> db.sync();
            default -> {
                for (int i = random.nextInt(60); i > 0; i--) {
                    byte[] value = new byte[random.nextInt(20) == 0 ? 3_000 : 40];
                    Arrays.fill(value, (byte) random.nextInt());
                    bucket.put(key(random.nextInt(KEYS)), value);
                }
            }
        }
    }

    @Test
    void refresh_afterAnyWrites_showsTheWritersState() {
        SplittableRandom random = new SplittableRandom(22);
        Path store = temp.resolve("store");
        LogKV db = TreeStore.open(store);
        try (LogKV reader = LogKV.openReadOnly(store)) {
            for (int i = 0; i < Effort.of(80, 250); i++) {
                for (int n = random.nextInt(8); n >= 0; n--) {
                    change(db, random);
                }
                if (random.nextInt(40) == 0) {
                    db.close();
                    db = TreeStore.open(store);
                }
                reader.refresh();
                assertThat(content(reader)).as("round %d", i).isEqualTo(content(db));
                assertThat(reader.stats().sequence()).isEqualTo(db.stats().sequence());
                int key = random.nextInt(KEYS);
                assertThat(reader.get(key(key))).isEqualTo(db.get(key(key)));
            }
            db.close();
            Map<String, Map<Integer, Integer>> left = content(reader);
            try (LogKV closed = LogKV.openReadOnly(store)) {
                assertThat(content(closed)).isEqualTo(left);
            }
        } finally {
            db.close();
        }
        assertThat(LogKV.verify(store).problems()).isEmpty();
    }

    /** Behind this many tombstones, a count is exact only with a skip hint. */
    @Test
    void refresh_afterAFlush_keepsSkipHints() {
        int deleted = 30_000;
        Path store = temp.resolve("store");
        try (LogKV db = LogKV.open(store);
                Snapshot ignored = db.snapshot()) {
            db.write(batch -> IntStream.range(0, deleted).forEach(i -> batch.delete(key(i))));
            db.put(key(deleted), key(0));
            db.flush(); // keeps the tombstones, because of the snapshot
            try (LogKV reader = LogKV.openReadOnly(store)) {
                assertThat(reader.estimateCount(Range.all())).isZero();
                assertThat(reader.first()).isNotNull();

                db.put(key(deleted + 1), key(0));
                db.flush();
                reader.refresh();

                assertThat(reader.estimateCount(Range.all())).isEqualTo(2);
            }
        }
    }

    @Test
    @Needs(POSIX_ATTRIBUTES)
    void checkpoint_besideAWriter_isTheStoreOfThatMoment() {
        SplittableRandom random = new SplittableRandom(23);
        Path store = temp.resolve("store");
        try (LogKV db = TreeStore.open(store);
                LogKV reader = LogKV.openReadOnly(store)) {
            for (int i = 0; i < 15; i++) {
                Path copy = temp.resolve("copy" + i);
                Checkpoint made = reader.checkpoint(copy);
                assertThat(made.sequence()).isEqualTo(db.stats().sequence());
                // A compaction may since have deleted the original's link to a table.
                assertThat(made.linkedBytes()).isGreaterThanOrEqualTo(linkedBytes(copy));
                Map<String, Map<Integer, Integer>> then = content(db);
                for (int n = random.nextInt(30); n >= 0; n--) {
                    change(db, random);
                }
                try (LogKV copied = TreeStore.open(copy)) {
                    assertThat(content(copied)).as("copy %d", i).isEqualTo(then);
                    copied.put(key(1), key(i));
                }
                assertThat(LogKV.verify(copy).problems()).isEmpty();
            }
        }
        assertThat(LogKV.verify(store).problems()).isEmpty();
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void checkpoint_ofAnotherStoreInItsPlace_isRefused() throws IOException {
        Path store = temp.resolve("store");
        Path copy = temp.resolve("copy");
        try (LogKV db = LogKV.open(store)) {
            db.put(key(1), key(1));
        }
        try (LogKV reader = LogKV.openReadOnly(store)) {
            Files.move(store, temp.resolve("before"));
            try (LogKV other = LogKV.open(store)) {
                other.put(key(2), key(2));
                other.flush();
            }
            assertThatThrownBy(() -> reader.checkpoint(copy))
                    .isInstanceOf(LogKVException.Corruption.class)
                    .hasMessageContaining("another store has replaced this one");
            assertThat(copy).doesNotExist();
        }
    }

    /**
     * Simulates a rollback to a checkpoint. Both stores use the same numbers for different tables.
     */
    @Test
    @Needs(REPLACING_OPEN_FILES)
    void refresh_ofACopyInThePlaceOfTheStore_isRefused() throws IOException {
        Path store = temp.resolve("store");
        Path copy = temp.resolve("copy");
        LogKV db = LogKV.open(store);
        db.checkpoint(copy);
        db.put(key(1), key(1));
        db.flush();
        try (LogKV reader = LogKV.openReadOnly(store)) {
            db.close();
            for (File file : Objects.requireNonNull(store.toFile().listFiles())) {
                Files.delete(file.toPath());
            }
            for (File file : Objects.requireNonNull(copy.toFile().listFiles())) {
                Files.move(file.toPath(), store.resolve(file.getName()));
            }
            try (LogKV copied = LogKV.open(store)) {
                copied.put(key(1), key(2));
                copied.flush();
            }
            assertThatThrownBy(reader::refresh)
                    .isInstanceOf(LogKVException.Corruption.class)
                    .hasMessageContaining("another store has replaced this one");
        }
    }

    /** Returns the total size of the files that have more than one hard link. */
    private static long linkedBytes(Path store) {
        long bytes = 0;
        for (File file : Objects.requireNonNull(store.toFile().listFiles())) {
            try {
                int links = (int) Files.getAttribute(file.toPath(), "unix:nlink");
                bytes += links > 1 ? file.length() : 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return bytes;
    }

    /** Each batch writes the same value to ten keys. */
    @Test
    void read_besideAWriter_seesWholeBatches() throws Exception {
        AtomicBoolean ended = new AtomicBoolean();
        Path store = temp.resolve("store");
        try (LogKV db = TreeStore.open(store)) {
            Thread writer =
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int i = 0; !ended.get(); i++) {
                                    byte[] value = key(i);
                                    db.write(batch -> {
                                        for (int k = 0; k < 10; k++) {
                                            batch.put(key(k), value);
                                        }
                                    });
                                }
                            });
            try (LogKV reader = LogKV.openReadOnly(store)) {
                for (int i = 0; i < Effort.of(60, 300); i++) {
                    if (i % 20 == 0) {
                        try (LogKV other = LogKV.openReadOnly(store)) {
                            assertThat(TreeStore.content(other).values().stream().distinct())
                                    .hasSizeLessThanOrEqualTo(1);
                        }
                    }
                    reader.refresh();
                    assertThat(TreeStore.content(reader).values().stream().distinct())
                            .hasSizeLessThanOrEqualTo(1);
                }
            } finally {
                ended.set(true);
                writer.join();
            }
        }
    }

    @Test
    void refresh_withOpenSnapshots_leavesThemWhereTheyAre() {
        SplittableRandom random = new SplittableRandom(5);
        Path store = temp.resolve("store");
        try (LogKV db = TreeStore.open(store);
                LogKV reader = LogKV.openReadOnly(store)) {
            List<Snapshot> snapshots = new ArrayList<>();
            List<Transaction> transactions = new ArrayList<>();
            List<Map<Integer, Integer>> seen = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                for (int n = 0; n < 20; n++) {
                    change(db, random);
                }
                reader.refresh();
                snapshots.add(reader.snapshot());
                transactions.add(reader.begin());
                seen.add(TreeStore.content(reader));
            }
            db.compact();
            reader.refresh();
            for (int i = 0; i < seen.size(); i++) {
                for (int key = 0; key < KEYS; key++) {
                    byte[] value = snapshots.get(i).get(key(key));
                    assertThat(value == null ? null : Arrays.hashCode(value))
                            .isEqualTo(seen.get(i).get(key));
                    assertThat(transactions.get(i).get(key(key))).isEqualTo(value);
                }
                snapshots.get(i).close();
                transactions.get(i).close();
            }
        }
    }

    @Test
    void write_toAStoreOpenedForReading_isRefusedAndChangesNothing() throws IOException {
        Path store = temp.resolve("store");
        try (LogKV db = TreeStore.open(store)) {
            db.put(key(1), key(2));
        }
        Map<String, Long> before = files(store);
        try (LogKV reader = LogKV.openReadOnly(store)) {
            List<Runnable> writes =
                    List.of(
                            () -> reader.put(key(1), key(1)),
                            () -> reader.delete(key(1)),
                            () -> reader.deleteRange(Range.all()),
                            () -> reader.add(key(9), 1),
                            () -> reader.takeFirst(Range.all()),
                            () -> reader.bucket("new"),
                            () -> reader.write(batch -> batch.put(key(1), key(1))),
                            () -> reader.transact(tx -> tx.put(key(1), key(1))),
                            reader::sync,
                            reader::flush,
                            reader::compact);
            for (Runnable write : writes) {
                assertThatThrownBy(write::run)
                        .isInstanceOf(LogKVException.ReadOnly.class)
                        .hasMessageContaining("openReadOnly");
            }
            assertThat(reader.get(key(1))).isEqualTo(key(2));
            assertThat(reader.<byte @Nullable [], RuntimeException>transact(tx -> tx.get(key(1))))
                    .isEqualTo(key(2));
            assertThat(reader.stats().readOnlyReason()).isEmpty();
        }
        assertThat(files(store)).isEqualTo(before);
    }

    private static Map<String, Long> files(Path store) throws IOException {
        Map<String, Long> files = new TreeMap<>();
        try (Stream<Path> list = Files.list(store)) {
            for (Path file : list.toList()) {
                files.put(
                        String.valueOf(file.getFileName()),
                        Files.getLastModifiedTime(file).toMillis());
            }
        }
        return files;
    }

    @Test
    void openReadOnly_noStore_saysSoAndMakesNone() throws IOException {
        Path missing = temp.resolve("missing");
        Path empty = Files.createDirectory(temp.resolve("empty"));
        for (Path path : List.of(missing, empty)) {
            assertThatThrownBy(() -> LogKV.openReadOnly(path, Options.defaults()))
                    .isInstanceOf(LogKVException.Io.class)
                    .hasMessageContaining("there is no store in " + path);
        }
        assertThat(missing).doesNotExist();
        assertThat(empty).isEmptyDirectory();
    }
}
