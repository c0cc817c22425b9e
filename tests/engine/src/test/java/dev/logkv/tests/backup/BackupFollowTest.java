package dev.logkv.tests.backup;

import static dev.logkv.ProgressListener.NONE;
import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static dev.logkv.tests.backup.BackupSite.COPY;
import static dev.logkv.tests.backup.BackupSite.KEY;
import static dev.logkv.tests.backup.BackupSite.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.testkit.SimulatedAdmin;
import dev.logkv.tests.corruption.DamagedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests continuous backup ({@code follow}) when the store's files are replaced, tables are corrupt,
 * or the writer dies. No write may be missed.
 */
class BackupFollowTest {

    private final BackupSite site = new BackupSite();

    @AfterEach
    void close() {
        site.fs.assertNothingLeaked();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void follow_filesThatAreReplacedByCopies_getsTheNextWrite(boolean isOlderCopy) {
        site.put(STORE, "one");
        site.copy(STORE, COPY);
        site.follow(
                9,
                cycle -> {
                    if (cycle == 0 && isOlderCopy) {
                        site.put(STORE, "two");
                    } else if (cycle == 1) {
                        replaceFiles();
                        site.put(STORE, "new");
                    }
                    return cycle < 2;
                });
        assertThat(site.newestText()).isEqualTo("new");
    }

    /** Copying over existing files keeps their inodes. */
    @Test
    void follow_anIdleStoreThatIsOverwrittenByAnOlderCopy_getsTheNextWrite() {
        site.put(STORE, "one");
        site.copy(STORE, COPY);
        site.put(STORE, "undone".repeat(20));
        site.follow(
                9,
                cycle -> {
                    if (cycle == 0) {
                        overwriteLog();
                        site.put(STORE, "new");
                    }
                    return cycle < 2;
                });
        assertThat(site.newestText()).isEqualTo("new");
    }

    @Test
    void follow_whileAScheduledBackupComparesFiles_keepsCopyingTheLog() {
        try (LogKV store = site.open(STORE)) {
            site.put(store, "in a table");
            store.compact();
            site.backups.follow(
                    STORE,
                    Duration.ofMinutes(1),
                    9,
                    made -> {
                        site.put(store, "due");
                        return made.number() == 1;
                    },
                    (ignored, unused) -> site.shiftClock(1_000));
        }
        assertThat(site.textOf(1)).isEqualTo("due");
        assertThat(site.textOf(2)).isEqualTo("due");
    }

    @Test
    void follow_corruptTableInTheRepository_isHealedByTheScheduledBackup() {
        followAndCorruptTables(BackupFixture.BACKUPS);
        assertThat(site.textOf(1)).isEqualTo("in a table");
    }

    @Test
    void follow_corruptTableInTheStore_failsTheScheduledBackup() {
        assertThatThrownBy(() -> followAndCorruptTables(STORE))
                .isInstanceOf(LogKVException.Corruption.class);
        assertThat(site.newestText()).isEqualTo("in a table");
    }

    @Test
    void keepLog_afterARepair_stillCoversTheTimeBetweenBackups() {
        site.put(STORE, "one");
        site.backups.keepLog(STORE, 1 << 30);
        SimulatedAdmin.of(site.fs).repairInPlace(STORE, NONE);
        site.create(STORE);
        long between = site.put(STORE, "between");
        try (LogKV store = site.open(STORE)) {
            site.put(store, "later");
            store.compact();
        }
        site.create(STORE);
        assertThat(site.textAt(between)).isEqualTo("between");
    }

    private void followAndCorruptTables(Path path) {
        try (LogKV store = site.open(STORE)) {
            site.put(store, "in a table");
            store.compact();
        }
        site.follow(
                9,
                cycle -> {
                    if (cycle == 0) {
                        corruptTables(path);
                        site.clock.advance(60 * BackupSite.MINUTE);
                    }
                    return cycle == 0;
                });
    }

    private void corruptTables(Path path) {
        try (Directory directory = site.fs.openDirectory(path)) {
            for (String name : directory.list()) {
                if (name.endsWith(".table")) {
                    try (StoreFile file = directory.open(name)) {
                        file.write(file.size() / 2, MemorySegment.ofArray(new byte[] {1, 2, 3}));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void overwriteLog() {
        String name = SegmentFiles.name(1);
        try (Directory directory = site.fs.openDirectory(STORE);
                StoreFile file = directory.open(name)) {
            file.write(0, MemorySegment.ofArray(DamagedStore.filesOf(site.fs, COPY).get(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void follow_aWriterThatDiedAfterABatch_getsThatBatch() {
        site.put(STORE, "one");
        site.follow(
                9,
                cycle -> {
                    if (cycle == 0) {
                        try (LogKV store = site.open(STORE)) {
                            store.put(KEY, new byte[] {'2'});
                            site.copy(STORE, COPY); // no witness for the batch yet
                        }
                        replaceFiles();
                    }
                    return cycle < 1;
                });
        assertThat(site.newestText()).isEqualTo("2");
        assertThat(site.numbers()).containsExactly(1L);
    }

    @Test
    void restoreAndRepair_carryTheNamesOfFeeds() throws IOException {
        site.put(STORE, "one");
        site.create(STORE);
        site.follow(
                9,
                cycle -> {
                    if (cycle == 0) {
                        try (LogKV store = site.open(STORE)) {
                            store.changes("search", FeedStart.now()).close();
                        }
                    }
                    return cycle < 1;
                });
        site.backups.restore(RESTORED, new RestorePoint.OfBackup(1), NONE);
        SimulatedAdmin.of(site.fs).repair(STORE, COPY, NONE);
        for (Path path : List.of(RESTORED, COPY)) {
            try (Directory directory = site.fs.openDirectory(path)) {
                assertThat(LostFeeds.namesIn(directory)).containsExactly("search");
            }
        }
    }

    /** Replaces the store's files with those of the copy, but keeps the directory itself. */
    private void replaceFiles() {
        try (Directory directory = site.fs.openDirectory(STORE)) {
            for (String name : directory.list()) {
                directory.delete(name);
            }
            DamagedStore.write(site.fs, STORE, DamagedStore.filesOf(site.fs, COPY));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
