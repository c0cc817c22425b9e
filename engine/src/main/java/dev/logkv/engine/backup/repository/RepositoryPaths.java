package dev.logkv.engine.backup.repository;

import static dev.logkv.engine.backup.format.Head.Use.BRIEF;

import dev.logkv.BackupCipher;
import dev.logkv.BackupStorage;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.admin.CallerProgress;
import dev.logkv.engine.store.admin.StoreAdmin;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens a repository, and runs the work on it. Engine threads only, which {@link #call} provides.
 *
 * @param cipher null if the repository is not encrypted
 * @param isAdopting whether a store that is backed up replaces all members of the repository
 * @param role null unless the store is a replica
 */
public record RepositoryPaths(
        FileSystem fileSystem,
        Scheduler scheduler,
        RepositorySite site,
        @Nullable BackupCipher cipher,
        boolean isAdopting,
        @Nullable ShardRole role) {

    public RepositoryPaths adopting() {
        return new RepositoryPaths(fileSystem, scheduler, site, cipher, true, role);
    }

    public RepositoryPaths encrypted(BackupCipher other) {
        return new RepositoryPaths(fileSystem, scheduler, site, other, isAdopting, role);
    }

    public RepositoryPaths shard(int number) {
        return at(site.shard(number));
    }

    private RepositoryPaths at(RepositorySite other) {
        return new RepositoryPaths(fileSystem, scheduler, other, cipher, isAdopting, role);
    }

    public RepositoryPaths inRole(ShardRole other) {
        return new RepositoryPaths(fileSystem, scheduler, site, cipher, isAdopting, other);
    }

    /** Returns these paths with a decorator around their object store, if they have one. */
    public RepositoryPaths through(UnaryOperator<BackupStorage> decorator) {
        return site instanceof RepositorySite.Remote(BackupStorage storage)
                ? at(new RepositorySite.Remote(decorator.apply(storage)))
                : this;
    }

    /** Work for an engine thread. */
    public interface Work<T> {
        T run(CallerProgress progress) throws IOException;
    }

    /**
     * Runs work on an engine thread, and waits for it.
     *
     * @param name the action to name in an error message, such as "restore from"
     */
    public <T> T call(String name, ProgressListener listener, Work<T> work) {
        CallerProgress progress = new CallerProgress(listener);
        try {
            return progress.await(scheduler, "backup", () -> work.run(progress));
        } catch (IOException e) {
            Object reason =
                    e instanceof ObjectStore.Failure || e instanceof BackupStorage.Unavailable
                            ? e.getMessage()
                            : e;
            throw new LogKVException.Io("cannot " + name + " " + site.text() + ": " + reason, e);
        } catch (Exception e) {
            throw e instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(e);
        }
    }

    /** Returns whether a directory has a store, other than an interrupted restore. */
    public boolean hasStore(Path store) throws IOException {
        StoreAdmin.checkNotInterrupted(fileSystem, store);
        if (!fileSystem.isDirectory(store)) {
            return false;
        }
        try (Directory directory = fileSystem.openDirectoryForReading(store)) {
            return !StoredManifest.isRestoring(directory)
                    && StoredManifest.newestNumber(directory) > 0;
        }
    }

    /** Reads the head, which is empty if there is no repository. */
    public Head head() throws IOException {
        try (Repository repository = openForHead()) {
            return repository == null ? Head.EMPTY : repository.intactHead();
        }
    }

    /** Returns the sorted numbers of the shards below this repository. */
    public List<Integer> shards() throws IOException {
        return site.shardNames(fileSystem).stream()
                .filter(name -> name.matches("0|[1-9][0-9]{0,4}"))
                .map(Integer::valueOf)
                .sorted()
                .toList();
    }

    /** Returns the rosters of shard 1 and above. It omits a shard whose head cannot be read. */
    List<Roster> laterRosters() throws IOException {
        List<Roster> rosters = new ArrayList<>();
        for (int number : shards()) {
            try {
                rosters.add(number == 0 ? Roster.EMPTY : shard(number).head().roster());
            } catch (IllegalArgumentException | LogKVException.Corruption _) {
                // Its key or its head is gone, which a restore that needs the shard reports.
            }
        }
        return rosters;
    }

    /**
     * Changes the roster. The running writer is fenced off, and returns by itself.
     *
     * @throws Waiting if another process has the directory's lock, and has been asked for a turn
     */
    public void amend(UnaryOperator<Roster> change) throws IOException {
        try (Repository repository = openLocked(_ -> {})) {
            repository.catalog().claim(head -> head.with(change.apply(head.roster())).with(BRIEF));
        } catch (LogKVException.Locked running) {
            knock();
            throw Waiting.forTurn();
        }
    }

    /** Asks the writer that has locked the directory to release it. */
    void knock() throws IOException {
        if (site instanceof RepositorySite.Local(Path path)) {
            try (Directory directory = fileSystem.openDirectory(path)) {
                if (!directory.list().contains(RepositoryFiles.KNOCK)) {
                    directory.create(RepositoryFiles.KNOCK).close();
                }
            }
        }
    }

    /** Opens the repository without reading its backups. Returns null for a missing directory. */
    public @Nullable Repository openForHead() throws IOException {
        return site instanceof RepositorySite.Remote(BackupStorage storage)
                ? on(storage)
                : openIfPresent(false);
    }

    /**
     * Opens the repository for reading.
     *
     * @param isShared whether to block the deletion of backups from a directory until it is closed
     */
    public Repository open(boolean isShared) throws IOException {
        Repository repository = openIfPresent(isShared);
        if (repository == null) {
            throw new IllegalArgumentException("there are no backups in " + site.text());
        }
        return repository;
    }

    /** Opens the repository for reading, or returns null if there is none. */
    public @Nullable Repository openIfPresent(boolean isShared) throws IOException {
        return switch (site) {
            case RepositorySite.Local(Path path) ->
                    fileSystem.isDirectory(path) ? openDirectory(path, isShared) : null;
            case RepositorySite.Remote(BackupStorage storage) -> {
                Repository repository = on(storage);
                yield repository.contents().isEmpty() ? null : repository;
            }
        };
    }

    private @Nullable Repository openDirectory(Path path, boolean isShared) throws IOException {
        Directory directory = fileSystem.openDirectoryForReading(path);
        try {
            if (!isRepository(directory)) {
                directory.close();
                return null;
            }
            if (isShared) {
                share(directory);
            }
            return on(new DirectoryStorage(directory));
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            throw failure;
        }
    }

    private static boolean isRepository(Directory directory) throws IOException {
        return directory.list().stream().anyMatch(RepositoryFiles::isOwn);
    }

    private static void share(Directory directory) {
        try {
            directory.share();
        } catch (IOException noLocks) {
            // Continue without the lock, so that a file system without locks can still be restored
            // from. Checksums detect a file that changes meanwhile.
        }
    }

    /**
     * Opens the repository for a writer, which must {@linkplain Repository#claim claim} it next. A
     * directory is created and locked.
     *
     * @param owner a callback that receives the directory before it is locked, so that the caller
     *     can close it even if this method's cleanup runs out of memory
     */
    public Repository openLocked(Consumer<Directory> owner) throws IOException {
        return switch (site) {
            case RepositorySite.Local(Path path) -> lock(path, owner);
            case RepositorySite.Remote(BackupStorage storage) -> on(storage);
        };
    }

    /**
     * Opens and locks a repository directory, and deletes its temporary files. A non-empty
     * directory that is not a repository is rejected and left untouched.
     */
    private Repository lock(Path path, Consumer<Directory> owner) throws IOException {
        Directory directory = fileSystem.openDirectory(path);
        try {
            owner.accept(directory);
            if (!isRepository(directory) && !directory.isEmpty()) {
                throw new IllegalArgumentException(
                        path + " is not empty, and has no backups; use a new directory");
            }
            directory.lock();
            var storage = new DirectoryStorage(directory);
            Stream<String> own = directory.list().stream().filter(RepositoryFiles::isOwn);
            // This also makes the other changes of an interrupted writer durable.
            storage.delete(own.filter(RepositoryFiles::isUnfinished).toList());
            return on(storage);
        } catch (LogKVException.Locked other) {
            Cleanup.after(other, directory::close);
            throw new LogKVException.Locked(
                    "another backup or prune is making or deleting backups in %s; wait for it, or stop it if it is a continuous backup"
                            .formatted(path),
                    other);
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            throw failure;
        }
    }

    private Repository on(BackupStorage storage) {
        return new Repository(new ObjectStore(storage, cipher, scheduler));
    }
}
