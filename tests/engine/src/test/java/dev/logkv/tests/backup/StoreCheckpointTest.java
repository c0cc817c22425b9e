package dev.logkv.tests.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Checkpoint;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.SmallTrees;
import dev.logkv.tests.support.TreeStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests checkpoints: consistent, independent copies of an open store. */
@Tag("slow")
class StoreCheckpointTest {

    private static final int KEYS = 500;

    @TempDir private Path temp;

    private final SplittableRandom random = new SplittableRandom(1);

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Writes random values, some of them large enough to stay in the value log. */
    private void write(Bucket bucket, int count) {
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[random.nextInt(20) == 0 ? 3_000 : 40];
            Arrays.fill(value, (byte) random.nextInt());
            bucket.put(key(random.nextInt(KEYS)), value);
        }
    }

    @Test
    @Tag("long")
    void checkpoint_atAnyTime_hasWhatTheStoreHadAndGoesItsOwnWay() throws IOException {
        Set<UUID> branches = new HashSet<>(Set.of(Version.TRUNK));
        try (LogKV db = TreeStore.open(temp.resolve("store"))) {
            for (int round = 0; round < 6; round++) {
                Bucket bucket = db.bucket("bucket " + round);
                write(bucket, round * 300);
                if (round == 3) {
                    db.flush();
                }
                Map<Integer, Integer> before = TreeStore.content(bucket);
                Path directory = temp.resolve("copy " + round);
                Checkpoint made = db.checkpoint(directory);

                assertThat(made.sequence()).isEqualTo(db.stats().sequence());
                assertThat(made.copiedBytes()).isPositive();
                write(bucket, 600);
                Map<Integer, Integer> after = TreeStore.content(bucket);
                assertThat(LogKV.verify(directory).problems()).isEmpty();
                assertThat(branches.add(branch(directory))).isTrue();
                try (LogKV copy = TreeStore.open(directory)) {
                    assertThat(copy.stats().sequence()).isEqualTo(made.sequence());
                    assertThat(copy.bucketNames()).isEqualTo(db.bucketNames());
                    assertThat(TreeStore.content(copy.bucket("bucket " + round))).isEqualTo(before);
                    write(copy, 2_000);
                    copy.compact();
                    assertThat(TreeStore.content(copy.bucket("bucket " + round))).isEqualTo(before);
                }
                assertThat(branches).contains(branch(directory));
                assertThat(TreeStore.content(bucket)).isEqualTo(after);
            }
        }
        assertThat(LogKV.verify(temp.resolve("store")).problems()).isEmpty();
    }

    private static UUID branch(Path directory) throws IOException {
        return requireNonNull(StoredManifest.newest(new DiskFileSystem().openDirectory(directory)))
                .version()
                .branch();
    }

    /** No checkpoint may contain only part of a concurrent batch. */
    @Test
    void checkpoint_besideAWriter_isAStateThatTheStoreHad() throws Exception {
        AtomicBoolean ended = new AtomicBoolean();
        try (LogKV db = TreeStore.open(temp.resolve("store"))) {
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
            for (int i = 0; i < Effort.of(4, 12); i++) {
                Path directory = temp.resolve("copy " + i);
                db.checkpoint(directory);
                try (LogKV copy = TreeStore.open(directory)) {
                    assertThat(TreeStore.content(copy).values().stream().distinct().count())
                            .as("one batch")
                            .isLessThanOrEqualTo(1);
                }
                delete(directory);
            }
            ended.set(true);
            writer.join();
            db.compact();
        }
        try (Stream<Path> files = Files.list(temp.resolve("store"))) {
            assertThat(files.count()).as("nothing is kept for copies").isLessThan(12);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    /** Corruption in a checkpoint's last record must not be mistaken for a torn tail. */
    @Test
    void verify_lastRecordOfACopyIsDamaged_isReported() throws IOException {
        Path copy = temp.resolve("copy");
        try (LogKV db = TreeStore.open(temp.resolve("store"))) {
            write(db, 3);
            db.checkpoint(copy);
        }
        Path log;
        try (Stream<Path> files = Files.list(copy)) {
            log =
                    files.filter(file -> file.toString().endsWith(".log"))
                            .max(Path::compareTo)
                            .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        int last = bytes.length - 1;
        while (bytes[last] == 0) {
            last--;
        }
        bytes[last - 60] ^= 1;
        Files.write(log, bytes);
        assertThat(LogKV.verify(copy).problems()).hasSize(1);
        assertThatThrownBy(() -> TreeStore.open(copy))
                .isInstanceOf(LogKVException.Corruption.class);
    }

    @Test
    void close_whileACopyIsMade_waitsForItsEnd() throws Exception {
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            for (int i = 0; i < 5; i++) {
                Path copy = temp.resolve("copy " + i);
                LogKV db = TreeStore.open(temp.resolve("store " + i));
                write(db, 500);
                Future<?> copying = threads.submit(() -> copyOrClosed(db, copy));
                db.close();
                copying.get();
            }
        }
    }

    private static void copyOrClosed(LogKV db, Path copy) {
        try {
            db.checkpoint(copy);
            TreeStore.open(copy).close();
        } catch (IllegalStateException e) {
            assertThat(e).hasMessage("the store is closed");
        }
    }

    @Test
    void checkpoint_intoADirectoryWithFiles_isRefusedAndLeavesThem() throws IOException {
        Path full = Files.createDirectories(temp.resolve("full"));
        Files.writeString(full.resolve("file"), "text");
        Path nested = temp.resolve("nested");
        Files.createDirectories(nested.resolve("monday"));
        try (LogKV db = TreeStore.open(temp.resolve("store"))) {
            assertThatThrownBy(() -> db.checkpoint(nested))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("is not empty");
            assertThatThrownBy(() -> db.checkpoint(full))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("is not empty");
            assertThat(full.resolve("file")).hasContent("text");
            assertThat(full.resolve("LOCK")).doesNotExist();
        }
    }

    @Test
    void checkpoint_ofAStoreInMemory_isRefused() {
        try (LogKV db = LogKV.inMemory()) {
            write(db, 100);
            assertThatThrownBy(() -> db.checkpoint(temp.resolve("copy")))
                    .isInstanceOf(UnsupportedOperationException.class);
            assertThat(temp).isEmptyDirectory();
        }
    }

    @Test
    void checkpoint_200TimesInARow_leavesNothingBehind() throws IOException {
        assertThat(filesAfter(200)).isEqualTo(filesAfter(0));
    }

    /**
     * Returns a store's file count after 200 flushes and {@code copies} checkpoints, each of which
     * is deleted again.
     */
    private static int filesAfter(int copies) throws IOException {
        Path copy = Path.of("/copy");
        SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
        SimulatedStore store = SimulatedStore.open(fs, SmallTrees.OPTIONS, 1, new VirtualClock());
        for (int i = 0; i < 200; i++) {
            store.db().put(key(i), new byte[i * 10]);
            if (i < copies) {
                store.db().checkpoint(copy);
                BackupFixture.delete(fs, copy);
            }
            store.db().flush();
        }
        store.db().compact();
        store.scheduler().advance(20_000);
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            return directory.list().size();
        } finally {
            store.db().close();
            fs.assertNothingLeaked();
            fs.close();
        }
    }
}
