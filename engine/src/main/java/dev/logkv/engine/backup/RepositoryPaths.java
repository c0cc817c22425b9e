package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.admin.StoreAdmin;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.version.StoredManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Opens a repository's directory, and validates source and target paths against it before anything
 * is written. Engine threads only.
 *
 * @param path the repository's directory
 * @param isAdopting whether a store that is backed up replaces all stores backed up there before
 */
record RepositoryPaths(FileSystem fileSystem, Path path, boolean isAdopting) {

    /** Checks that a store exists, and that neither it nor the repository contains the other. */
    void checkSource(Path store) throws IOException {
        StoreAdmin.checkNotInterrupted(fileSystem, store);
        boolean isThere = fileSystem.isDirectory(store);
        if (isThere) {
            try (Directory directory = fileSystem.openDirectoryForReading(store)) {
                isThere = StoredManifest.newestNumber(directory) > 0;
            }
        }
        if (!isThere) {
            throw new IllegalArgumentException("there is no store in " + store);
        }
        Path repository = fileSystem.realPath(path);
        Path original = fileSystem.realPath(store);
        if (repository.startsWith(original) || original.startsWith(repository)) {
            throw new IllegalArgumentException(
                    "backups of %s cannot be in %s, because one contains the other"
                            .formatted(store, path));
        }
    }

    /** Returns the names of a store's feeds. */
    List<String> feeds(Path store) throws IOException {
        try (Directory directory = fileSystem.openDirectoryForReading(store)) {
            return LostFeeds.namesIn(directory);
        }
    }

    /** Checks that a store can be restored into a directory. */
    void checkTarget(Path target) throws IOException {
        if (fileSystem.realPath(target).startsWith(fileSystem.realPath(path))) {
            throw new IllegalArgumentException(
                    "cannot restore to %s, which is inside the backup directory".formatted(target));
        }
        if (fileSystem.isDirectory(target)) {
            try (Directory directory = fileSystem.openDirectoryForReading(target)) {
                StoreRestore.checkEmpty(directory);
            }
        }
    }

    /** Opens the repository for reading. */
    Directory open() throws IOException {
        if (!fileSystem.isDirectory(path)) {
            throw nothing();
        }
        Directory directory = fileSystem.openDirectoryForReading(path);
        if (directory.list().stream().noneMatch(RepositoryFiles::isOwn)) {
            directory.close();
            throw nothing();
        }
        return directory;
    }

    /** Opens the repository for reading, and blocks the deletion of backups until it is closed. */
    Directory openShared() throws IOException {
        Directory directory = open();
        try {
            directory.share();
        } catch (IOException noLocks) {
            // A medium without locks must stay restorable; checksums detect a file that changes.
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            throw failure;
        }
        return directory;
    }

    private IllegalArgumentException nothing() {
        return new IllegalArgumentException("there are no backups in " + path);
    }

    /**
     * Opens and locks the repository for writing. A non-empty directory that is not a repository is
     * left untouched.
     */
    Directory openLocked() throws IOException {
        Directory directory = fileSystem.openDirectory(path);
        try {
            Sweep.checkOwn(directory);
            directory.lock();
            return directory;
        } catch (LogKVException.Locked other) {
            Cleanup.after(other, directory::close);
            throw new LogKVException.Locked(
                    ("another call is making or deleting backups in %s; wait for it,"
                                    + " or stop it if it is a continuous backup")
                            .formatted(path),
                    other);
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            throw failure;
        }
    }

    /** Returns this repository's hold on a store's log. */
    LogHold hold(Path store) throws IOException {
        return new LogHold(fileSystem, store, fileSystem.realPath(path));
    }
}
