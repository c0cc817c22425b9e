package dev.logkv.engine.store.admin;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Repair;
import dev.logkv.Verification;
import dev.logkv.engine.base.cache.CompressorMemory;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.Entropy;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.tree.version.FileNames;
import dev.logkv.engine.tree.version.NodeMarker;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for offline verification and repair. It locks the store's directory, so the store
 * must not be open for writing. File I/O runs on engine threads while the caller waits.
 */
public final class StoreAdmin {

    /** The suffix of the directory to which an in-place repair moves the corrupt store. */
    private static final String DAMAGED = ".damaged";

    /** The suffix of the directory in which an in-place repair builds the new store. */
    private static final String REPAIRING = ".repairing";

    private final FileSystem fileSystem;
    private final Scheduler scheduler;
    private final InstantSource clock;
    private final RandomGenerator random;

    /**
     * Creates an instance on any file system.
     *
     * @param scheduler provides the threads for file I/O
     * @param clock provides the creation time of a new store's log
     * @param random generates the ids and hash seeds of new stores
     */
    public StoreAdmin(
            FileSystem fileSystem,
            Scheduler scheduler,
            InstantSource clock,
            RandomGenerator random) {
        this.clock = clock;
        this.random = random;
        this.fileSystem = fileSystem;
        this.scheduler = scheduler;
    }

    /** Returns an instance on the real file system. */
    public static StoreAdmin real() {
        return new StoreAdmin(
                new DiskFileSystem(),
                new ThreadScheduler("logkv-admin-"),
                InstantSource.system(),
                Entropy::nextLong);
    }

    /** See {@link dev.logkv.LogKV#verify}. */
    public Verification verify(Path path, ProgressListener listener) {
        return call("verify", path, listener, told -> verifyLocked(path, told));
    }

    private Verification verifyLocked(Path path, ProgressListener listener) throws IOException {
        try (Directory directory = openExisting(path)) {
            StoreFiles files = lock(directory);
            return new StoreVerifier(directory, files, listener).run();
        }
    }

    /** See {@link dev.logkv.LogKV#repair}. */
    public Repair repair(Path path, Path target, ProgressListener listener) {
        return call(
                "repair",
                path,
                listener,
                told -> repairTo(path, target, told).toRepair(target, path));
    }

    /**
     * For tests: like {@link #repair(Path, Path, ProgressListener)}, but the losses give their key
     * ranges as keys instead of text.
     */
    public RepairReport repairReport(Path path, Path target) {
        return call("repair", path, ProgressListener.NONE, told -> repairTo(path, target, told));
    }

    private RepairReport repairTo(Path path, Path target, ProgressListener listener)
            throws IOException {
        if (fileSystem.realPath(target).startsWith(fileSystem.realPath(path))) {
            throw new IllegalArgumentException(
                    "the target must not be inside %s; to replace %s itself, use a repair in place"
                            .formatted(path, path));
        }
        try (Directory source = openExisting(path)) {
            StoreFiles files = lock(source);
            try (Directory made = openEmpty(target, null)) {
                return repair(source, files, made, listener);
            }
        }
    }

    private RepairReport repair(
            Directory source, StoreFiles files, Directory target, ProgressListener listener)
            throws IOException {
        UUID storeId = new UUID(random.nextLong(), random.nextLong());
        return new StoreRepair(
                        source, files, target, storeId, random.nextLong(), clock.millis(), listener)
                .run();
    }

    /** See {@link dev.logkv.LogKV#repairInPlace}. */
    public Repair repairInPlace(Path path, ProgressListener listener) {
        return call(
                "repair", path, listener, told -> repairReplacing(fileSystem.realPath(path), told));
    }

    /**
     * Builds the new store in a sibling directory, and swaps the two once it is durable. Between
     * the two renames the store's path does not exist; after a crash there, the next repair first
     * undoes the first rename.
     */
    private Repair repairReplacing(Path path, ProgressListener listener) throws IOException {
        Path original = sibling(path, DAMAGED);
        Path made = sibling(path, REPAIRING);
        if (fileSystem.isDirectory(original)) {
            if (fileSystem.isDirectory(path)) {
                throw new IllegalArgumentException(
                        original + " already exists from an earlier repair; move or delete it");
            }
            fileSystem.renameDirectory(original, path);
        }
        try (Directory source = openExisting(path)) {
            StoreFiles files = lock(source);
            clearUnfinished(made);
            // Some file systems cannot rename a locked directory. Unlocking is safe there, because
            // the rename fails if another process opens the store meanwhile.
            boolean mustUnlock = !fileSystem.renamesLockedDirectory(path);
            if (mustUnlock) {
                unlock(source);
            }
            checkRenames(source, path, original, made);
            if (mustUnlock) {
                files = lock(source);
            }
            RepairReport report;
            try (Directory target = openEmpty(made, source)) {
                report = repair(source, files, target, listener);
                if (mustUnlock) {
                    unlock(target);
                    unlock(source);
                }
                fileSystem.renameDirectory(path, original);
                fileSystem.renameDirectory(made, path);
            }
            return report.toRepair(path, original);
        }
    }

    /**
     * Checks up front that the directory can be renamed. A mount point cannot, nor can a directory
     * from a lower layer of a container, and only an attempt shows it. The directory for the new
     * store is created first, so that a crash during the attempt looks like an interrupted repair.
     *
     * @throws LogKVException.Io if it cannot be renamed; nothing has been changed
     */
    private void checkRenames(Directory source, Path path, Path original, Path made)
            throws IOException {
        try {
            fileSystem.openDirectory(made, source).close();
            fileSystem.renameDirectory(path, original);
        } catch (IOException e) {
            fileSystem.deleteDirectory(made);
            throw new LogKVException.Io(
                    "%s cannot be repaired in place, because it cannot be renamed. It may be a mount"
                                    .formatted(path)
                            + " point or belong to a container's image, or on Windows be open in another program."
                            + " Nothing was changed; repair it into"
                            + " another directory: "
                            + e,
                    e);
        }
        fileSystem.renameDirectory(original, path);
    }

    /**
     * Checks that no in-place repair was interrupted between its two renames. The store's path does
     * not exist in that state, but an open must neither create an empty store nor report that there
     * is none.
     *
     * @throws LogKVException.Io if a repair was interrupted
     */
    public static void checkNotInterrupted(FileSystem fileSystem, Path directory)
            throws IOException {
        Path path = fileSystem.realPath(directory);
        Path name = path.getFileName();
        if (name != null
                && !fileSystem.isDirectory(path)
                && fileSystem.isDirectory(path.resolveSibling(name + DAMAGED))
                && fileSystem.isDirectory(path.resolveSibling(name + REPAIRING))) {
            throw new LogKVException.Io(
                    "a repair of %s in place was interrupted. Run it again: it restores the"
                                    .formatted(directory)
                            + " corrupt store and starts over",
                    null);
        }
    }

    /** Deletes the files left by an interrupted in-place repair. */
    private void clearUnfinished(Path made) throws IOException {
        if (!fileSystem.isDirectory(made)) {
            return;
        }
        try (Directory directory = fileSystem.openDirectory(made)) {
            // Check before creating a lock file, because the directory may hold unrelated data.
            checkOwn(directory);
            directory.lock();
            checkOwn(directory);
            for (String name : directory.list()) {
                directory.delete(name);
            }
            directory.sync();
        }
    }

    private static void checkOwn(Directory made) throws IOException {
        List<String> unknown = StoreFiles.of(made).unknown();
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "%s contains files that do not come from an interrupted repair: %s"
                            .formatted(made.path(), unknown));
        }
    }

    private static Path sibling(Path path, String suffix) {
        Path name = path.getFileName();
        if (name == null) {
            throw new IllegalArgumentException(path + " cannot be repaired in place");
        }
        return path.resolveSibling(name + suffix);
    }

    /**
     * Opens a directory for a new store, and locks it.
     *
     * @param like see {@link FileSystem#openDirectory(Path, Directory)}
     */
    private Directory openEmpty(Path path, @Nullable Directory like) throws IOException {
        Directory directory = fileSystem.openDirectory(path, like);
        try {
            // Check before creating a lock file, because the directory may hold unrelated data.
            checkEmpty(directory);
            directory.lock();
            checkEmpty(directory);
            return directory;
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            throw failure;
        }
    }

    private static void checkEmpty(Directory directory) throws IOException {
        if (!directory.isEmpty()) {
            throw new IllegalArgumentException(
                    directory.path() + " is not empty; repair into a new or empty directory");
        }
    }

    private Directory openExisting(Path path) throws IOException {
        if (!fileSystem.isDirectory(path)) {
            checkNotInterrupted(fileSystem, path);
            throw new IllegalArgumentException("there is no store in " + path);
        }
        return fileSystem.openDirectory(path);
    }

    /** Locks a store's directory. A directory that is not a store is left untouched. */
    private static StoreFiles lock(Directory directory) throws IOException {
        if (!FileNames.areForeign(directory)) {
            existingFiles(directory);
        }
        directory.lock();
        FileNames.settle(directory);
        return existingFiles(directory);
    }

    private static void unlock(Directory directory) throws IOException {
        directory.close();
    }

    private static StoreFiles existingFiles(Directory directory) throws IOException {
        StoredManifest.checkNotRestoring(directory);
        StoreFiles files = StoreFiles.of(directory);
        files.manifests().forEach(number -> NodeMarker.checkIsNot(number, directory));
        if (files.isEmpty()) {
            throw new IllegalArgumentException("there is no store in " + directory.path());
        }
        return files;
    }

    private interface Work<T> {
        T run(ProgressListener listener) throws IOException;
    }

    private <T> T call(String name, Path path, ProgressListener listener, Work<T> work) {
        CallerProgress progress = new CallerProgress(listener);
        try {
            return progress.await(scheduler, name, () -> work.run(progress));
        } catch (IOException e) {
            throw new LogKVException.Io("cannot " + name + " the store in " + path + ": " + e, e);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            CompressorMemory.trim();
        }
    }
}
