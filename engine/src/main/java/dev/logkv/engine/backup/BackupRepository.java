package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.admin.CallerProgress;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.DiskFileSystem;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.log.LogEnd;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.ThreadScheduler;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Backs the public {@link Backup} class: the operations on one backup repository, which is a
 * directory. File I/O runs on engine threads while the caller waits.
 */
public final class BackupRepository {

    /**
     * A timeline number that means none was chosen: use the timeline that contains the restore
     * point.
     */
    public static final int ANY_LINE = 0;

    /** The pause between two polls of a followed store, in nanoseconds. */
    private static final long ROUND_NANOS = 1_000_000_000;

    private static final String FOLLOW = "follow a store in";

    private final FileSystem fileSystem;
    private final Scheduler scheduler;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final RepositoryPaths places;

    /**
     * Creates a handle on a repository.
     *
     * @param scheduler provides the threads for file I/O
     * @param clock timestamps the backups
     * @param random generates the branch ids of restored stores
     * @param path the repository's directory
     */
    public BackupRepository(
            FileSystem fileSystem,
            Scheduler scheduler,
            InstantSource clock,
            RandomGenerator random,
            Path path) {
        this(scheduler, clock, random, new RepositoryPaths(fileSystem, path, false));
    }

    private BackupRepository(
            Scheduler scheduler,
            InstantSource clock,
            RandomGenerator random,
            RepositoryPaths places) {
        this.fileSystem = places.fileSystem();
        this.scheduler = scheduler;
        this.clock = clock;
        this.random = random;
        this.places = places;
    }

    /** Returns a repository on the real file system. */
    public static BackupRepository real(Path path) {
        return new BackupRepository(
                new DiskFileSystem(),
                new ThreadScheduler("logkv-backup-"),
                InstantSource.system(),
                new SecureRandom(),
                path);
    }

    /** See {@link Backup#adopting}. */
    public BackupRepository adopting() {
        return new BackupRepository(
                scheduler, clock, random, new RepositoryPaths(fileSystem, places.path(), true));
    }

    /** See {@link Backup#create}. */
    public Backup.Created create(Path store, ProgressListener listener) {
        List<String> warnings = new ArrayList<>();
        Backup.Created made =
                call("make a backup in", listener, told -> createLocked(store, warnings, told));
        log(warnings);
        return made;
    }

    /** See {@link Backup#keepLog}. */
    public void keepLog(Path store, long bytes) {
        call(
                "keep the log for",
                ProgressListener.NONE,
                _ -> {
                    places.checkSource(store);
                    if (bytes > 0) {
                        places.hold(store).begin(bytes, clock.millis());
                    } else {
                        places.hold(store).end();
                    }
                    return store;
                });
    }

    /** See {@link Backup#follow}. */
    public void follow(
            Path store,
            Duration every,
            int keep,
            Predicate<? super Backup.Created> shouldContinue,
            ProgressListener listener) {
        checkKeep(keep);
        BackupFollower following =
                call(
                        FOLLOW,
                        ProgressListener.NONE,
                        _ -> BackupFollower.begin(places, clock, store, every, keep));
        try {
            while (true) {
                Backup.Created made = call(FOLLOW, listener, following::round);
                log(following.warnings);
                if (!shouldContinue.test(made)) {
                    return;
                }
                scheduler.pause(ROUND_NANOS);
            }
        } finally {
            call(
                    FOLLOW,
                    ProgressListener.NONE,
                    _ -> {
                        following.close();
                        return store;
                    });
        }
    }

    private Backup.Created createLocked(
            Path store, List<String> warnings, ProgressListener listener) throws IOException {
        long began = System.nanoTime();
        places.checkSource(store);
        try (Directory directory = places.openLocked()) { // first, so no backup can be newer
            return create(store, directory, began, warnings, listener);
        }
    }

    private Backup.Created create(
            Path store,
            Directory directory,
            long began,
            List<String> warnings,
            ProgressListener listener)
            throws IOException {
        long madeMillis = clock.millis();
        BackupWriter.Written written =
                BackupWriter.backUp(places, store, directory, madeMillis, false, Map::of, listener);
        StoredBackup made = written.backup();
        warnings.addAll(written.warnings());
        Sweep.unneeded(directory);
        release(places.hold(store), made, madeMillis);
        return new Backup.Created(
                made.number(),
                made.sequence(),
                Instant.ofEpochMilli(made.lastMillis()),
                written.newBytes(),
                written.sharedBytes(),
                Duration.ofNanos(System.nanoTime() - began));
    }

    private static void release(LogHold hold, StoredBackup made, long nowMillis) {
        try {
            hold.release(made, nowMillis);
        } catch (IOException e) {
            // the backup succeeded; a store that is not writable just retains its log longer
        }
    }

    /** See {@link Backup#list}. */
    public Backup.Listing list() {
        return call(
                "list the backups in",
                ProgressListener.NONE,
                _ -> {
                    try (Directory directory = places.open()) {
                        return Reports.listing(RepositoryListing.of(directory));
                    }
                });
    }

    /** See {@link Backup#verify}. */
    public Backup.Verified verify(ProgressListener listener) {
        return call(
                "verify the backups in",
                listener,
                told -> {
                    try (Directory directory = places.open()) {
                        Backup.Verified verified = RepositoryCheck.run(directory, told);
                        if (!verified.isSound() || !verified.sound().isEmpty()) {
                            return verified;
                        }
                    }
                    // Every backup that was read has since been pruned. Only this second pass
                    // blocks pruning; otherwise regular verification could block it forever.
                    try (Directory directory = places.openShared()) {
                        return RepositoryCheck.run(directory, told);
                    }
                });
    }

    /** See {@link Backup#prune}. */
    public Backup.Pruned prune(int keep) {
        checkKeep(keep);
        return call(
                "delete backups in",
                ProgressListener.NONE,
                _ -> {
                    places.open().close();
                    try (Directory directory = places.openLocked()) {
                        return Sweep.prune(directory, keep);
                    }
                });
    }

    private static void checkKeep(int keep) {
        if (keep < 1) {
            throw new IllegalArgumentException(
                    "the number of backups to keep must be at least 1, not " + keep);
        }
    }

    /** See {@link Backup#restore}. */
    public Backup.Restored restore(Path target, RestorePoint point, ProgressListener listener) {
        return restore(target, point, ANY_LINE, listener);
    }

    /** See {@link Backup#inLine}. */
    public Backup.Restored restore(
            Path target, RestorePoint point, int line, ProgressListener listener) {
        return call("restore from", listener, told -> restoreTo(target, point, line, told));
    }

    private Backup.Restored restoreTo(
            Path target, RestorePoint point, int line, ProgressListener listener)
            throws IOException {
        long began = System.nanoTime();
        places.checkTarget(target);
        try (Directory directory = places.openShared()) {
            RepositoryListing contents = RepositoryListing.of(directory);
            long nowMillis = clock.millis();
            List<RestorePlan> plans = RestorePlan.all(directory, contents, point, line, nowMillis);
            if (line == ANY_LINE && !(point instanceof RestorePoint.OfBackup)) {
                CopyCheck.checkDefault(places, contents, plans.getFirst().backup());
            }
            FileCopier copier = new FileCopier(listener, StoreRestore.bytes(plans.getFirst()));
            RestorePlan plan = new FileCheck(directory, copier).soundOf(plans);
            UUID branch = StoreIds.restoredBranch(nowMillis, random);
            LogEnd end =
                    new StoreRestore(
                                    fileSystem,
                                    directory,
                                    plan,
                                    contents.feedsFrom(plan.backup()),
                                    nowMillis,
                                    copier)
                            .run(target, branch, () -> holdAgain(target, plan));
            return new Backup.Restored(
                    target,
                    plan.backup().number(),
                    end.nextSequence() - 1,
                    Instant.ofEpochMilli(
                            Math.max(end.millis(), plan.log().getLast().createdMillis())),
                    StoreRestore.bytes(plan),
                    Duration.ofNanos(System.nanoTime() - began));
        }
    }

    /**
     * Gives the restored store a hold on its log, so that later backups have no gap after the
     * restore.
     */
    private void holdAgain(Path target, RestorePlan plan) throws IOException {
        if (plan.backup().heldBytes() > 0) {
            places.hold(target).begin(plan.backup().heldBytes(), clock.millis());
        }
    }

    private interface Work<T> {
        T run(ProgressListener listener) throws IOException;
    }

    private <T> T call(String name, ProgressListener listener, Work<T> work) {
        CallerProgress progress = new CallerProgress(listener);
        try {
            return progress.await(scheduler, "backup", () -> work.run(progress));
        } catch (IOException e) {
            throw new LogKVException.Io("cannot " + name + " " + places.path() + ": " + e, e);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Logs and clears the warnings. Runs on the caller's thread, because a logger is user code. */
    private static void log(List<String> warnings) {
        warnings.forEach(
                warning -> System.getLogger("dev.logkv").log(System.Logger.Level.WARNING, warning));
        warnings.clear();
    }
}
