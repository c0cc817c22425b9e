package dev.logkv.tests.backup;

import static dev.logkv.tests.backup.BackupFixture.RESTORED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.DamagedStore;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests backups of stores whose large values stay in log segments: an unchanged segment is shared
 * between backups, and a diverged one never is.
 */
class BackupLargeValuesTest {

    private static final Path COPY = Path.of("/copy");
    private static final int VALUE_BYTES = 14_000;

    /** The number of values that fill a segment. */
    private static final int VALUES = 16;

    private static final long SEGMENT_BYTES = 256 << 10;

    private static final TreeShape SHAPE = new TreeShape(64 << 10, 20, 1, 512);

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private long bytesRead;

    @AfterEach
    void close() {
        fs.assertNothingLeaked();
        fs.close();
    }

    private SimulatedStore open(Path path, long segmentBytes) {
        Options options =
                Compressed.never()
                        .segmentBytes(segmentBytes)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(0)
                        .build();
        return SimulatedStore.open(fs, path, options, SHAPE, 3, clock, Arena::allocate);
    }

    private BackupRepository backups(FileSystem on) {
        return new BackupRepository(
                on,
                new SimulatedScheduler(1, clock),
                clock,
                new RepositorySite.Local(BackupFixture.BACKUPS));
    }

    private static byte[] key(int number) {
        return ("key" + (100 + number)).getBytes(StandardCharsets.UTF_8);
    }

    /** The timelines write the same amount into the same segment and differ in only a few bytes. */
    @Test
    void create_ofTwoCopies_takesNoValueOfOneForThatOfTheOther() throws IOException {
        SimulatedStore store = open(SimulatedStore.PATH, SEGMENT_BYTES);
        store.db().put(key(0), new byte[VALUE_BYTES]);
        store.db().sync();
        backups(fs).create(SimulatedStore.PATH, ProgressListener.NONE);
        store.db().close();
        for (byte line = 1; line <= 3; line++) {
            backups(fs).restore(COPY, new RestorePoint.OfBackup(1), ProgressListener.NONE);
            writeLine(COPY, line);
            BackupFixture.delete(fs, COPY);
        }
        checkLines();
    }

    private void checkLines() throws IOException {
        for (byte line = 1; line <= 3; line++) {
            backups(fs)
                    .restore(RESTORED, new RestorePoint.OfBackup(1 + line), ProgressListener.NONE);
            SimulatedStore restored = open(RESTORED, SEGMENT_BYTES);
            assertThat(restored.db().get(key(VALUES / 2))).isEqualTo(value(line));
            restored.db().close();
            BackupFixture.delete(fs, RESTORED);
        }
    }

    private void writeLine(Path path, byte line) {
        SimulatedStore copy = open(path, SEGMENT_BYTES);
        for (int i = 1; i < VALUES; i++) {
            clock.advance(1_000);
            copy.db().put(key(i), i == VALUES / 2 ? value(line) : new byte[VALUE_BYTES]);
        }
        copy.db().flush();
        for (int i = 0; i < 3; i++) { // so that the next segment is deleted too
            copy.db().put(key(VALUES), new byte[] {line});
            copy.db().flush();
        }
        backups(fs).create(path, ProgressListener.NONE);
        copy.db().close();
    }

    /** The store resumes from the old files and reuses segment numbers for different data. */
    @Test
    void create_ofAStoreWhoseOldFilesWerePutBack_takesNoValueOfTheOnesBefore() throws IOException {
        SimulatedStore store = open(SimulatedStore.PATH, SEGMENT_BYTES);
        store.db().put(key(0), new byte[VALUE_BYTES]);
        store.db().sync();
        backups(fs).keepLog(SimulatedStore.PATH, 1 << 30);
        backups(fs).create(SimulatedStore.PATH, ProgressListener.NONE);
        store.db().close();
        SortedMap<String, byte[]> files = DamagedStore.filesOf(fs, SimulatedStore.PATH);
        for (byte line = 1; line <= 3; line++) {
            BackupFixture.delete(fs, SimulatedStore.PATH);
            DamagedStore.write(fs, SimulatedStore.PATH, files);
            writeLine(SimulatedStore.PATH, line);
        }
        checkLines();
    }

    private static byte[] value(byte line) {
        byte[] value = new byte[VALUE_BYTES];
        value[VALUE_BYTES * 3 / 4] = line;
        return value;
    }

    /** Most of such a store never changes and is already in the repository. */
    @Test
    void create_again_comparesEachValueOnce_andCopiesNone() {
        SimulatedStore store = open(SimulatedStore.PATH, 1 << 20);
        var random = new SplittableRandom(1);
        for (int i = 0; i < 400; i++) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            store.db().put(key(i), value);
        }
        store.scheduler().runUntilIdle();
        backups(fs).create(SimulatedStore.PATH, ProgressListener.NONE);

        assertThat(
                        backups(counting())
                                .create(SimulatedStore.PATH, ProgressListener.NONE)
                                .newBytes())
                .isZero();
        assertThat(bytesRead).isBetween(2L * 400 * VALUE_BYTES, 3L * 400 * VALUE_BYTES);
        store.db().close();
    }

    private FileSystem counting() {
        return Interception.of(
                FileSystem.class,
                (ignored, method, arguments) ->
                        switch (Interception.call(fs, method, arguments)) {
                            case Directory directory -> counting(directory);
                            case null -> null;
                            case Object other -> other;
                        });
    }

    private Directory counting(Directory directory) {
        return Interception.of(
                Directory.class,
                (ignored, method, arguments) ->
                        switch (Interception.call(directory, method, arguments)) {
                            case StoreFile file -> counting(file);
                            case null -> null;
                            case Object other -> other;
                        });
    }

    private StoreFile counting(StoreFile file) {
        return Interception.of(
                StoreFile.class,
                (ignored, method, arguments) -> {
                    if (method.getName().equals("read")) {
                        bytesRead += ((MemorySegment) arguments[1]).byteSize();
                    }
                    return Interception.call(file, method, arguments);
                });
    }
}
