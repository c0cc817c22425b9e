package dev.logkv.tests.platform;

import static dev.logkv.tests.support.BusyWriter.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.Backup;
import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.standin.StandIn;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.tests.support.FlatDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests feeds, backups, checkpoints, compaction and repair where they depend on the operating
 * system's rules for open and mapped files. {@link OtherSystemsTest} repeats them with the rules of
 * Windows and macOS.
 */
@Tag("slow")
class OpenStoreOperationsTest {

    @TempDir private Path temp;

    private Path store() {
        return temp.resolve("store");
    }

    private static void assertHasKey(Path store) {
        try (LogKV db = LogKV.open(store)) {
            assertThat(db.get(key(1))).isEqualTo(key(2));
        }
    }

    @Test
    void changes_ofOpenStore_deliversAcrossFlushes() throws InterruptedException {
        try (LogKV db = LogKV.open(store());
                ChangeFeed feed = db.changes("index", FeedStart.now())) {
            for (int i = 0; i < 3; i++) {
                db.put(key(i), key(i), Durability.SYNC);
                assertThat(feed.next(Duration.ofMinutes(1)).changes()).hasSize(1);
                feed.acknowledge();
                db.flush();
            }
        }
    }

    @Test
    void backupAndCheckpoint_ofOpenStore_haveTheLastWrite() {
        Backup backup = Backup.in(temp.resolve("backups"));
        try (LogKV db = LogKV.open(store())) {
            db.put(key(1), key(1));
            db.flush();
            backup.create(store());
            db.put(key(1), key(2));
            backup.create(store());
            try (LogKV reader = LogKV.openReadOnly(store())) {
                reader.checkpoint(temp.resolve("checkpoint"));
            }
        }
        backup.prune(1);
        backup.restore(temp.resolve("restored"));
        assertHasKey(temp.resolve("restored"));
        assertHasKey(temp.resolve("checkpoint"));
    }

    @Test
    void backup_repositoryIsCorrupt_replacesTheBadFiles() throws IOException {
        Backup backup = Backup.in(temp.resolve("backups"));
        try (LogKV db = LogKV.open(store())) {
            db.put(key(1), key(2));
            db.flush();
            db.put(key(2), key(2));
            backup.create(store());
            for (Path file : FlatDirectories.files(temp.resolve("backups"))) {
                if (file.toString().endsWith(".table") || file.toString().endsWith(".log")) {
                    byte[] bytes = Files.readAllBytes(file);
                    bytes[bytes.length / 2] ^= 1;
                    Files.write(file, bytes);
                }
            }
            assertThat(backup.verify().problems()).isNotEmpty();
            backup.create(store());
        }
        backup.restore(temp.resolve("restored"));
        assertHasKey(temp.resolve("restored"));
    }

    @Test
    void compact_filesMappedByReader_areDeletedAfterIt() throws IOException {
        LogKV.open(store()).close();
        try (LogKV reader = LogKV.openReadOnly(store());
                LogKV db = LogKV.open(store())) {
            for (int i = 0; i < 3; i++) {
                db.put(key(1), key(i));
                reader.refresh();
                db.compact();
                assertThat(reader.get(key(1))).isEqualTo(key(i));
            }
        }
        assertHasKey(store());
        assertThat(FlatDirectories.files(store()))
                .noneMatch(file -> file.toString().endsWith("deleted"));
    }

    @Test
    void repairInPlace_closedStore_replacesIt() {
        try (LogKV db = LogKV.open(store())) {
            db.put(key(1), key(2));
        }
        LogKV.repairInPlace(store(), ProgressListener.NONE);
        assertHasKey(store());
    }

    @Test
    void open_copyOfStoreOpenInAnotherProcess_succeeds() throws IOException {
        try (ChildJvm holder = ChildJvm.start(LockHolder.class, List.of(), store().toString())) {
            assertThat(holder.line()).isEqualTo(LockHolder.OPEN);
            FlatDirectories.copy(store(), temp.resolve("copy"));
            try (LogKV copy = LogKV.open(temp.resolve("copy"))) {
                assertThat(copy.get(new byte[] {1})).containsExactly(2);
            }
            assertThatThrownBy(() -> LogKV.open(store())).isInstanceOf(LogKVException.Locked.class);
            try (Directory directory = new DiskFileSystem().openDirectoryForReading(store())) {
                assertThat(directory.hasWriter()).isTrue();
                holder.kill();
                assertThat(directory.hasWriter()).isFalse();
            }
        }
    }

    @Test
    void load_diskIsFull_throwsOutOfSpaceAndRecovers() {
        assumeTrue(StandIn.current() != null, "only a stand-in's disk fills on demand");
        try (LogKV db = LogKV.open(store())) {
            Runnable load = () -> db.load(entries -> entries.put(key(1), key(2)));
            assertThatThrownBy(() -> StandIn.withFullDisk(load))
                    .isInstanceOf(LogKVException.OutOfSpace.class);
            load.run();
        }
        assertHasKey(store());
    }
}
