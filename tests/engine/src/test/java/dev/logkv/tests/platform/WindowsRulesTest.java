package dev.logkv.tests.platform;

import static dev.logkv.tests.support.BusyWriter.key;
import static java.util.concurrent.CompletableFuture.runAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.Backup;
import dev.logkv.ChangeFeed;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.build.standin.StandIn;
import dev.logkv.build.standin.Trait;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.tests.support.FlatDirectories;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a store under the file rules of Windows. {@link WindowsStandInTest} runs this class on the
 * stand-in, and the suite {@code wine} on a Windows JDK. A {@link FileInputStream} plays a virus
 * scanner, because it forbids deleting and renaming its file.
 */
@EnabledOnOs(OS.WINDOWS)
class WindowsRulesTest {

    private static final Options NEVER_SYNCED =
            Options.builder().syncInterval(Duration.ofHours(1)).build();

    @TempDir private Path temp;

    private final List<InputStream> scanner = new ArrayList<>();

    /** A trait belongs to the path that the store uses. */
    @BeforeEach
    void resolveLinks() throws IOException {
        temp = temp.toRealPath();
    }

    @AfterEach
    void release() throws IOException {
        Stream.of(Trait.values()).forEach(Trait::clear);
        for (InputStream handle : scanner) {
            handle.close();
        }
    }

    @Test
    void open_filesAreReparsePoints_readsThem() throws IOException {
        assumeStandIn();
        createStore();
        FlatDirectories.files(store()).forEach(Trait.REPARSE_POINT::add);
        assertHasKey(store());
    }

    @Test
    void open_belowUnlistableDirectory_worksAndExcludesOtherWriters() throws IOException {
        assumeStandIn();
        Trait.UNLISTABLE.add(temp);
        createStore();
        try (LogKV db = LogKV.open(store());
                LogKV reader = LogKV.openReadOnly(store())) {
            assertThat(reader.get(key(1))).isEqualTo(db.get(key(1))).isEqualTo(key(2));
            assertThatThrownBy(() -> LogKV.open(store().resolve("../store")))
                    .isInstanceOf(LogKVException.Locked.class);
        }
        Backup.in(temp.resolve("backups")).create(store());
    }

    @Test
    void renameAndDelete_fileIsScanned_waitForTheScanner() throws Exception {
        try (Directory directory = new DiskFileSystem().openDirectory(store())) {
            directory.create("a").close();
            directory.create("c").close();
            scan(store().resolve("a"));
            assertWaits(() -> directory.rename("a", "b"));
            scan(store().resolve("c"));
            assertWaits(() -> directory.rename("b", "c"));
            scan(store().resolve("c"));
            assertWaits(() -> directory.delete("c"));
            assertThat(directory.list()).isEmpty();
        }
    }

    @Test
    void openAndLock_fileIsOpenedExclusively_waitForIt() throws Exception {
        assumeStandIn();
        createStore();
        try (Directory directory = new DiskFileSystem().openDirectory(store())) {
            Path table = files(".table").getFirst();
            Trait.OPENED_EXCLUSIVELY.add(table);
            assertWaits(() -> directory.open(table.getFileName().toString()).close());
            Trait.OPENED_EXCLUSIVELY.add(store().resolve("READERS"));
            assertWaits(directory::share);
            Trait.OPENED_EXCLUSIVELY.add(store().resolve("LOCK"));
            assertWaits(directory::lock);
        }
    }

    @Test
    void compactAndReopen_obsoleteFilesStayScanned_deleteThemLater() throws IOException {
        createStore();
        List<Path> scanned = new ArrayList<>(files(".table"));
        scanned.addAll(files(".manifest"));
        for (Path file : scanned) {
            scan(file);
        }
        for (int i = 0; i < 2; i++) {
            try (LogKV db = LogKV.open(store())) {
                db.put(key(1), key(2));
                db.compact();
            }
        }
        assertThat(scanned).allMatch(Files::exists);
        release();
        assertHasKey(store());
        assertThat(files(".table")).hasSize(1).doesNotContainAnyElementsOf(scanned);
    }

    @Test
    void compact_obsoleteTableIsScanned_countsItAndDeletesItWhileIdle() throws IOException {
        createStore();
        Path table = files(".table").getFirst();
        long bytes = Files.size(table);
        scan(table);
        try (LogKV db = LogKV.open(store())) {
            db.put(key(1), key(2));
            db.compact();
            while (db.stats().tree().releasableBytes() != bytes) {
                Thread.yield();
            }
            release();
            while (db.stats().tree().releasableBytes() > 0) {
                Thread.yield();
            }
            assertThat(table).doesNotExist();
        }
    }

    @Test
    void discard_fileIsScanned_deletesItAfterwardsButNotAfterClose() throws IOException {
        try (Directory directory = new DiskFileSystem().openDirectory(store())) {
            directory.create("a").close();
            scan(store().resolve("a"));
            assertThat(directory.discard("a")).isFalse();
            release();
            directory.sync();
            assertThat(directory.list()).isEmpty();

            directory.create("b").close();
            scan(store().resolve("b"));
            assertThat(directory.discard("b")).isFalse();
            directory.close();
            release();
            directory.sync();
            assertThat(directory.list()).containsExactly("b");
        }
    }

    @Test
    void delete_fileIsStillOpen_freesItsName() throws IOException {
        try (Directory directory = new DiskFileSystem().openDirectory(store());
                StoreFile ignored = directory.create("a")) {
            directory.delete("a");
            assertThat(directory.openIfPresent("a")).isNull();
            directory.create("a").close();
        }
    }

    @Test
    void close_afterBulkLoad_succeedsAndTheNextOpenLeavesNothing() throws IOException {
        try (LogKV db = LogKV.open(store())) {
            db.load(entries -> entries.put(key(1), key(2)));
        }
        assertHasKey(store());
        assertHasKey(store());
        assertThat(files("deleted")).isEmpty();
    }

    @Test
    void close_feedsAreOpen_releasesAllFiles() throws IOException {
        createStore();
        List<ChangeFeed> feeds = new ArrayList<>();
        try (LogKV db = LogKV.open(store());
                LogKV reader = LogKV.openReadOnly(store())) {
            feeds.add(db.changes("index", FeedStart.now()));
            feeds.add(reader.changes(FeedStart.now()));
        }
        Files.move(store(), temp.resolve("moved"));
        assertHasKey(temp.resolve("moved"));
        for (ChangeFeed feed : feeds) {
            assertThatThrownBy(feed::next).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void load_mappedFile_opensNoHandle() throws IOException {
        assumeStandIn();
        try (Directory directory = new DiskFileSystem().openDirectory(store());
                StoreFile file = directory.create("a");
                Arena arena = Arena.ofConfined()) {
            file.extend(1 << 20); // a hole is not resident
            MemorySegment mapping = file.map(1 << 20, false, arena);
            assertThat(directory.load("a", mapping, 0, 4096)).isFalse();
            assertThat(mapping.asSlice(0, 4096).isLoaded()).isFalse();
        }
    }

    @Test
    void backupAndFeed_writeIsUnsynced_syncTheLog() throws IOException {
        assumeStandIn();
        try (LogKV db = LogKV.open(store(), NEVER_SYNCED)) {
            Path log = files(".log").getFirst();
            db.put(key(1), key(1));
            long before = StandIn.fsyncsOf(log);
            try (LogKV reader = LogKV.openReadOnly(store())) {
                reader.changes(FeedStart.now()).close();
            }
            assertThat(StandIn.fsyncsOf(log)).isGreaterThan(before);

            db.put(key(1), key(2));
            before = StandIn.fsyncsOf(log);
            Backup.in(temp.resolve("backups")).create(store());
            assertThat(StandIn.fsyncsOf(log)).isGreaterThan(before);
        }
    }

    @Test
    void backup_userMayNotSync_waitsForTheWriter() throws IOException {
        assumeStandIn();
        Backup backup = Backup.in(temp.resolve("backups"));
        CompletableFuture<Void> created;
        try (LogKV db = LogKV.open(store(), NEVER_SYNCED)) {
            db.put(key(1), key(2));
            files(".log").forEach(Trait.READ_ONLY::add);
            created = runAsync(() -> backup.create(store()));
            awaitPause("durable", created);
            Trait.READ_ONLY.clear();
            db.sync();
            db.put(key(2), key(2)); // a witness of the sync
            created.join();
        }
        backup.restore(temp.resolve("restored"));
        assertHasKey(temp.resolve("restored"));
    }

    @Test
    void backupAndFeed_userMayNotSyncAndWriterHasDied_fail() throws IOException {
        assumeStandIn();
        Path crashed = temp.resolve("crashed");
        try (LogKV db = LogKV.open(store(), NEVER_SYNCED)) {
            db.put(key(1), key(2));
            FlatDirectories.copy(store(), crashed);
        }
        FlatDirectories.files(crashed).forEach(Trait.READ_ONLY::add);
        assertThatThrownBy(() -> Backup.in(temp.resolve("backups")).create(crashed))
                .hasMessageContaining("cannot sync them");
        try (LogKV reader = LogKV.openReadOnly(crashed);
                ChangeFeed feed = reader.changes(FeedStart.oldest())) {
            assertThatThrownBy(feed::next).hasMessageContaining("cannot sync them");
        }
    }

    private static void assumeStandIn() {
        assumeTrue(StandIn.current() != null, "only the stand-in has traits and counts fsyncs");
    }

    private Path store() {
        return temp.resolve("store");
    }

    private void createStore() {
        try (LogKV db = LogKV.open(store())) {
            db.put(key(1), key(2));
            db.compact();
        }
    }

    private static void assertHasKey(Path store) {
        try (LogKV db = LogKV.open(store)) {
            assertThat(db.get(key(1))).isEqualTo(key(2));
        }
    }

    private List<Path> files(String suffix) throws IOException {
        return FlatDirectories.files(store()).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .toList();
    }

    private void scan(Path file) throws IOException {
        scanner.add(new FileInputStream(file.toFile()));
    }

    /**
     * Checks that a call pauses until the other programs release their files, and then succeeds.
     */
    private void assertWaits(Cleanup.Step call) throws IOException {
        Cleanup outcome = new Cleanup();
        CompletableFuture<Void> running = runAsync(() -> outcome.run(call));
        awaitPause("retry", running);
        release();
        running.join();
        outcome.finish();
    }

    /** Waits until some thread pauses in a method with the given name. */
    private static void awaitPause(String method, CompletableFuture<Void> running) {
        while (Thread.getAllStackTraces().values().stream()
                .noneMatch(stack -> isPausedIn(method, stack))) {
            assertThat(running).as("the call has not waited").isNotDone();
            Thread.yield();
        }
    }

    private static boolean isPausedIn(String method, StackTraceElement[] stack) {
        return stack.length > 1
                && stack[1].getMethodName().equals("parkNanos")
                && Stream.of(stack).anyMatch(frame -> frame.getMethodName().equals(method));
    }
}
