package dev.logkv.testkit;

import dev.logkv.ProgressListener;
import dev.logkv.Verification;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.store.admin.StoreAdmin;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** Runs offline tools such as verify on closed stores, usually on a simulated file system. */
public final class SimulatedAdmin {

    private SimulatedAdmin() {}

    public static StoreAdmin of(FileSystem fs) {
        VirtualClock clock = new VirtualClock();
        return new StoreAdmin(fs, new SimulatedScheduler(1, clock), clock, new SplittableRandom(1));
    }

    public static void assertSound(SimulatedFileSystem fs) {
        assertSound(fs, SimulatedStore.PATH);
    }

    /**
     * Verifies a store, unless its directory has only temporary files.
     *
     * @throws AssertionError if verification finds corruption
     */
    public static void assertSound(FileSystem fs, Path path) {
        if (hasOnlyUnfinishedFiles(fs, path)) {
            return;
        }
        Verification found = of(fs).verify(path, ProgressListener.NONE);
        if (!found.isSound()) {
            throw new AssertionError("not sound: " + found.problems());
        }
    }

    /**
     * Returns whether the directory has only temporary files, which means that there is no store
     * yet.
     */
    public static boolean hasOnlyUnfinishedFiles(FileSystem fs, Path path) {
        try (Directory directory = fs.openDirectory(path)) {
            return directory.list().stream().allMatch(name -> name.endsWith(".tmp"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
