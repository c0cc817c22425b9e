package dev.logkv.tests.readonly;

import static dev.logkv.build.Needs.Capability.REPLACING_OPEN_FILES;
import static dev.logkv.build.Needs.Capability.SYMBOLIC_LINKS;
import static dev.logkv.tests.support.BusyWriter.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedLost;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Snapshot;
import dev.logkv.build.Needs;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.tests.support.FlatDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a read-only store whose files or directory are replaced under the same names. A refresh
 * must see every change or throw.
 */
@Tag("slow")
@Tag("portable")
class ReplacedFilesTest {

    @TempDir private Path temp;

    private Path store() {
        return temp.resolve("store");
    }

    private static void put(Path store, int value, boolean flush) {
        try (LogKV db = LogKV.open(store)) {
            db.put(key(0), key(value));
            if (flush) {
                db.flush();
            }
        }
    }

    /** Returns a plain copy of the store, which has the same identity. */
    private Path fork() throws IOException {
        put(store(), 1, false);
        Path copy = temp.resolve("copy");
        FlatDirectories.copy(store(), copy);
        return copy;
    }

    private void replaceFiles(Path copy, boolean inPlace) throws IOException {
        if (!inPlace) {
            FlatDirectories.empty(store());
        }
        FlatDirectories.copy(copy, store());
    }

    private static void assertRefused(LogKV reader, String message) {
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(reader::refresh)
                    .isInstanceOf(LogKVException.class)
                    .hasMessageContaining(message);
        }
    }

    @Test
    void refresh_writerRestartedAfterHardLinks_seesItsWrites() throws IOException {
        put(store(), 1, false);
        try (LogKV reader = LogKV.openReadOnly(store());
                Snapshot before = reader.snapshot()) {
            for (Path file : FlatDirectories.files(store())) {
                Files.createLink(temp.resolve(file.getFileName()), file);
            }
            put(store(), 2, false);
            reader.refresh();
            assertThat(reader.get(key(0))).isEqualTo(key(2));
            assertThat(before.get(reader, key(0))).isEqualTo(key(1));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Needs(REPLACING_OPEN_FILES)
    void refresh_logOfDivergedCopy_showsTheCopy(boolean inPlace) throws IOException {
        Path copy = fork();
        put(store(), 2, false);
        try (LogKV db = LogKV.open(copy)) {
            db.put(key(7), new byte[100]);
        }
        try (LogKV reader = LogKV.openReadOnly(store())) {
            replaceFiles(copy, inPlace);
            reader.refresh();
            assertThat(reader.get(key(0))).isEqualTo(key(1));
            assertThat(reader.get(key(7))).hasSize(100);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Needs(REPLACING_OPEN_FILES)
    void refresh_tableOfDivergedCopy_throws(boolean inPlace) throws IOException {
        Path copy = fork();
        put(store(), 2, true);
        put(copy, 3, true);
        try (LogKV reader = LogKV.openReadOnly(store())) {
            replaceFiles(copy, inPlace);
            assertRefused(reader, "has replaced this one");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Needs(REPLACING_OPEN_FILES)
    void refresh_olderCopy_throws(boolean inPlace) throws IOException {
        Path copy = fork();
        put(store(), 2, false);
        try (LogKV reader = LogKV.openReadOnly(store())) {
            replaceFiles(copy, inPlace);
            assertRefused(reader, "has replaced this one");
        }
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void refresh_restoreIntoEmptiedDirectory_throwsAndKeepsItsState() throws IOException {
        put(store(), 1, false);
        Backup backup = Backup.in(temp.resolve("backups"));
        backup.create(store());
        put(store(), 2, false);
        try (LogKV reader = LogKV.openReadOnly(store())) {
            FlatDirectories.empty(store());
            assertRefused(reader, "no store");
            backup.restore(store());
            assertRefused(reader, "has replaced this one");
            assertThat(reader.get(key(0))).isEqualTo(key(2));
        }
    }

    @Test
    @Needs(REPLACING_OPEN_FILES)
    void refresh_directoryReplaced_throws() throws IOException {
        Path copy = fork();
        try (LogKV reader = LogKV.openReadOnly(store())) {
            Files.move(store(), temp.resolve("old"));
            Files.move(copy, store());
            assertRefused(reader, "moved or deleted");
        }
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void refreshAndFeed_symbolicLinkChanged_throw() throws IOException {
        Path copy = fork();
        Path link = Files.createSymbolicLink(temp.resolve("current"), store());
        try (LogKV reader = LogKV.openReadOnly(link);
                ChangeFeed feed = reader.changes(FeedStart.now())) {
            reader.refresh();
            assertThat(feed.next()).isNull();
            Files.delete(link);
            Files.createSymbolicLink(link, copy);
            assertRefused(reader, "another directory");
            assertThatThrownBy(feed::next).isInstanceOf(FeedLost.class);
        }
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void follow_symbolicLinkChanged_backsUpTheNewTarget() throws IOException {
        put(store(), 1, false);
        Path link = Files.createSymbolicLink(temp.resolve("current"), store());
        Path next = temp.resolve("next");
        Backup backup = Backup.in(temp.resolve("backups"));
        backup.follow(
                link,
                Duration.ofHours(1),
                5,
                ignored -> {
                    if (Files.exists(next)) {
                        return false;
                    }
                    backup.restore(next);
                    put(next, 2, false);
                    try {
                        Files.delete(link);
                        Files.createSymbolicLink(link, next);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return true;
                });

        try (LogKV restored = LogKV.open(backup.restore(temp.resolve("restored")).store())) {
            assertThat(restored.get(key(0))).isEqualTo(key(2));
        }
    }

    @Test
    void directoryOfAnInterruptedRestore_isRefusedUntilItIsRestoredAgain() throws IOException {
        put(store(), 1, true);
        Backup backup = Backup.in(temp.resolve("backups"));
        backup.create(store());
        for (Path file : FlatDirectories.files(store())) {
            if (file.toString().endsWith(".manifest")) {
                Files.move(file, store().resolve(StoredManifest.RESTORING));
            }
        }

        assertThatThrownBy(() -> LogKV.open(store())).hasMessageContaining("run it again");
        assertThatThrownBy(() -> LogKV.openReadOnly(store())).hasMessageContaining("run it again");
        assertThatThrownBy(() -> LogKV.repairInPlace(store(), ProgressListener.NONE))
                .hasMessageContaining("run it again");
        assertThat(backup.restore(store()).sequence()).isOne();

        Path marker = Files.createFile(store().resolve(StoredManifest.RESTORING));
        LogKV.open(store()).close();
        assertThat(marker).doesNotExist();
    }

    @Test
    void openReadOnly_manifestDeleted_reportsCorruption() throws IOException {
        put(store(), 1, false);
        for (Path file : FlatDirectories.files(store())) {
            if (file.toString().endsWith(".manifest")) {
                Files.delete(file);
            }
        }
        assertThatThrownBy(() -> LogKV.openReadOnly(store()))
                .isInstanceOf(LogKVException.Corruption.class)
                .hasMessageContaining("manifest");
    }
}
