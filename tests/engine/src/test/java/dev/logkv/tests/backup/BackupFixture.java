package dev.logkv.tests.backup;

import static dev.logkv.Durability.SYNC;

import dev.logkv.Backup;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.StoreLocation;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.History;
import dev.logkv.testkit.crash.SimulatedLocation;
import dev.logkv.testkit.crash.StoreDriver;
import dev.logkv.testkit.crash.StoreReader;
import dev.logkv.testkit.crash.WorkloadScript;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.corruption.SmallTrees;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;

/**
 * Test fixture: a small store, a model of its write history, and a backup repository, on a
 * simulated file system. Backups can be taken while the store is open.
 */
public final class BackupFixture {

    public static final Path BACKUPS = Path.of("/backups");

    /** The target directory of restores. */
    public static final Path RESTORED = Path.of("/restored");

    /** Two runs trigger a compaction. */
    public static final TreeShape SHAPE = new TreeShape(4 << 10, 2, 1, 512);

    private static final Options OPTIONS = SmallTrees.OPTIONS;
    static final long SEED = 3;

    final SimulatedFileSystem fs;
    final Path path;
    final History history;
    final VirtualClock clock;
    final StoreDriver driver;

    BackupFixture(SimulatedFileSystem fs) {
        this(fs, SimulatedStore.PATH, new History(), new VirtualClock(), SEED);
    }

    /**
     * Opens or creates a store whose state is the end of {@code history}.
     *
     * @param seed determines the id of a new store
     */
    BackupFixture(
            SimulatedFileSystem fs, Path path, History history, VirtualClock clock, long seed) {
        this.fs = fs;
        this.path = path;
        this.history = history;
        this.clock = clock;
        this.driver =
                new StoreDriver(
                        new Elsewhere(new SimulatedLocation(fs), path),
                        history,
                        OPTIONS,
                        SHAPE,
                        seed,
                        clock,
                        Arena::allocate,
                        StoreAccess::submit);
        driver.open();
    }

    /** A {@link StoreLocation} whose store is in a different directory. */
    private record Elsewhere(StoreLocation location, Path path) implements StoreLocation {

        @Override
        public FileSystem fileSystem() {
            return location.fileSystem();
        }

        @Override
        public void boundary(String label) {
            location.boundary(label);
        }

        @Override
        public StoreLocation afterCrash(boolean powerLoss) {
            return new Elsewhere(location.afterCrash(powerLoss), path);
        }

        @Override
        public void assertNothingLeaked() {
            location.assertNothingLeaked();
        }

        @Override
        public void close() {
            location.close();
        }
    }

    BackupRepository backups() {
        return backups(fs);
    }

    /** Returns the repository on another file system, such as a crash image. */
    BackupRepository backups(FileSystem other) {
        return new BackupRepository(
                other, new SimulatedScheduler(1, clock), clock, new RepositorySite.Local(BACKUPS));
    }

    /**
     * Writes {@code count} seeded random entries with sync, then advances the clock by a minute.
     */
    void write(int seed, int count) {
        WorkloadScript script = new WorkloadScript(seed, 20);
        script.putAll(count, SYNC, 20, 900);
        script.actions().forEach(driver::perform);
        clock.advance(60_000);
    }

    /** Makes a backup of this store. */
    Backup.Created create() {
        return backups().create(path, ProgressListener.NONE);
    }

    /** Backs up this store even if the repository belongs to a copy of it. */
    Backup.Created adopt() {
        return backups().adopting().create(path, ProgressListener.NONE);
    }

    /** Restores a point in time, compares the result with the history, and deletes it. */
    Backup.Restored check(RestorePoint moment) throws IOException {
        return check(fs, moment);
    }

    Backup.Restored check(SimulatedFileSystem other, RestorePoint moment) throws IOException {
        Backup.Restored restored = backups(other).restore(RESTORED, moment, ProgressListener.NONE);
        checkRestored(other, restored.sequence());
        delete(other, RESTORED);
        return restored;
    }

    /** Opens the restored store, and compares it with the history. */
    void checkRestored(SimulatedFileSystem other, long sequence) {
        SimulatedStore store =
                SimulatedStore.open(other, RESTORED, OPTIONS, SHAPE, SEED, clock, Arena::allocate);
        try {
            long found = store.db().stats().sequence();
            if (found != sequence || history.pointOf(found) < 0) {
                throw new AssertionError("came up with " + found + ", not " + sequence);
            }
            var expected = history.readable(history.pointOf(found), clock.millis());
            var content = StoreReader.read(store.db(), history.keys());
            if (!content.equals(expected)) {
                throw new AssertionError(
                        "at %s there is %s, not %s".formatted(sequence, content, expected));
            }
        } finally {
            store.db().close();
        }
    }

    public static void delete(SimulatedFileSystem fs, Path path) throws IOException {
        try (Directory directory = fs.openDirectory(path)) {
            for (String name : directory.list()) {
                directory.delete(name);
            }
        }
        fs.deleteDirectory(path);
    }

    /** Closes the store, and checks that nothing is left open anywhere. */
    void close() {
        driver.close();
        fs.assertNothingLeaked();
        fs.close();
    }
}
