package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.BackupCipher;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.admin.CallerProgress;
import dev.logkv.engine.fs.DiskFileSystem;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.task.ThreadScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Backs the public {@link Backup} class: the operations on one backup repository. File I/O runs on
 * engine threads while the caller waits.
 */
public final class BackupRepository {

    /**
     * A timeline number that means none was chosen: use the timeline that contains the restore
     * point.
     */
    public static final int ANY_LINE = 0;

    /** Starts the problem of an object that may be intact. */
    public static final String MISSING_KEY = "a key is missing: ";

    /** The pause between two polls of a followed store, in nanoseconds. */
    private static final long ROUND_NANOS = 1_000_000_000;

    private static final String FOLLOW = "follow a store in";
    private static final String LIST = "list the backups in";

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
        this(
                scheduler,
                clock,
                random,
                new RepositoryPaths(
                        fileSystem, scheduler, new RepositorySite.Local(path), null, false, null));
    }

    /**
     * Creates a handle on a repository in an object store. The file system is that of the stores.
     */
    public BackupRepository(
            FileSystem fileSystem,
            Scheduler scheduler,
            InstantSource clock,
            RandomGenerator random,
            BackupStorage storage) {
        this(
                scheduler,
                clock,
                random,
                new RepositoryPaths(
                        fileSystem,
                        scheduler,
                        new RepositorySite.Remote(storage),
                        null,
                        false,
                        null));
    }

    private BackupRepository(
            Scheduler scheduler,
            InstantSource clock,
            RandomGenerator random,
            RepositoryPaths places) {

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

    /** Returns a repository in an object store, for stores on the real file system. */
    public static BackupRepository real(BackupStorage storage) {
        return new BackupRepository(
                new DiskFileSystem(),
                new ThreadScheduler("logkv-backup-"),
                InstantSource.system(),
                new SecureRandom(),
                storage);
    }

    /** See {@link Backup#adopting}. */
    public BackupRepository adopting() {
        return with(places.adopting());
    }

    /** See {@link Backup#encrypted}. */
    public BackupRepository encrypted(BackupCipher cipher) {
        return with(places.encrypted(cipher));
    }

    /** See {@link Backup#shard}. */
    public BackupRepository shard(int number) {
        return with(places.shard(number));
    }

    /** Returns the repository of a shard, for {@link Backup#startAsLeader}. */
    public BackupRepository asLeader(ContinuousBackup.Leader leader) {
        return with(places.shard(leader.shard()).ledBy(new ShardLeader(places, leader)));
    }

    /** See {@link Backup#leader}. */
    public Optional<ContinuousBackup.Leader> leader() {
        return call(LIST, ProgressListener.NONE, _ -> places.lastLeader());
    }

    private BackupRepository with(RepositoryPaths others) {
        return new BackupRepository(scheduler, clock, random, others);
    }

    /** See {@link Backup#location}. */
    public String location() {
        return places.site().text();
    }

    /** See {@link Backup#shards}. */
    public List<Integer> shards() {
        return call(LIST, ProgressListener.NONE, _ -> places.site().shardNames(places.fileSystem()))
                .stream()
                .filter(name -> name.matches("0|[1-9][0-9]{0,4}"))
                .map(Integer::valueOf)
                .sorted()
                .toList();
    }

    /** See {@link Backup#isEmpty}. */
    public boolean isEmpty() {
        return call(
                LIST,
                ProgressListener.NONE,
                _ -> {
                    try (Repository repository = places.openIfPresent(false)) {
                        return repository == null || repository.contents().isEmpty();
                    }
                });
    }

    /** Checks that an {@linkplain #isEmpty empty} repository is new, and not out of reach. */
    public void checkUnused() {
        if (places.site() instanceof RepositorySite.Local(Path path)
                && !call(LIST, ProgressListener.NONE, _ -> places.fileSystem().isDirectory(path))) {
            throw new IllegalArgumentException(
                    "the backup directory %s is missing or inaccessible. Mount it, or create it before the first start"
                            .formatted(path));
        }
        if (shards().stream().anyMatch(number -> !shard(number).isEmpty())) {
            throw new IllegalArgumentException(location() + " has the backups of a cluster");
        }
    }

    /** Returns whether a directory has a store, other than an interrupted restore. */
    public boolean hasStore(Path store) {
        return call("restore from", ProgressListener.NONE, _ -> places.hasStore(store));
    }

    /** See {@link Backup#start}. */
    public ContinuousBackup start(Path store, ContinuousBackup.Policy policy) {
        BackgroundBackup backup = unstarted(store, policy);
        scheduler.detach("continuous", backup::run);
        return backup;
    }

    /** Returns a continuous backup whose rounds the caller runs. */
    public BackgroundBackup unstarted(Path store, ContinuousBackup.Policy policy) {
        return call(
                FOLLOW,
                ProgressListener.NONE,
                _ -> {
                    places.checkSource(store);
                    return new BackgroundBackup(places, clock, store, policy);
                });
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
        FollowSchedule following =
                call(
                        FOLLOW,
                        ProgressListener.NONE,
                        _ -> new FollowSchedule(places, clock, store, every, keep));
        try {
            while (true) {
                Backup.Created made = call(FOLLOW, listener, following::round);
                log(following.follower.warnings);
                if (!shouldContinue.test(made)) {
                    if (places.site() instanceof RepositorySite.Remote) {
                        // It has not been told of the latest idle time.
                        call(FOLLOW, listener, _ -> following.follower.extend(true));
                    }
                    return;
                }
                scheduler.pause(ROUND_NANOS);
            }
        } finally {
            call(
                    FOLLOW,
                    ProgressListener.NONE,
                    _ -> {
                        following.follower.close();
                        return store;
                    });
        }
    }

    private Backup.Created createLocked(
            Path store, List<String> warnings, ProgressListener listener) throws IOException {
        long began = System.nanoTime();
        places.checkSource(store);
        try (Repository repository = places.openLocked()) { // first, so no backup can be newer
            if (!repository.objects().isLocal()) {
                // A store that is refused must not fence off the right one.
                Admission.of(places, store, repository.contents(), clock.millis());
            }
            repository.claim(Succession.manual(places, store, repository, clock.millis()));
            if (repository.isSlowToList()) {
                // A single backup has no later one that would replace missing objects.
                repository.objects().refresh(Progress.none());
            }
            return create(store, repository, began, warnings, listener);
        }
    }

    private Backup.Created create(
            Path store,
            Repository repository,
            long began,
            List<String> warnings,
            ProgressListener listener)
            throws IOException {
        long madeMillis = clock.millis();
        BackupWriter.Written written =
                BackupWriter.backUp(
                        places, store, repository, madeMillis, false, List::of, listener);
        StoredBackup made = written.backup();
        warnings.addAll(written.warnings());
        Sweep.unneeded(repository);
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
                LIST,
                ProgressListener.NONE,
                _ -> {
                    try (Repository repository = places.open()) {
                        return Reports.listing(repository.contents());
                    }
                });
    }

    /** See {@link Backup#verify}. */
    public Backup.Verified verify(ProgressListener listener) {
        return call(
                "verify the backups in",
                listener,
                told -> {
                    try (Repository repository = places.open()) {
                        Backup.Verified verified = RepositoryCheck.run(repository, told);
                        if (!verified.isSound() || !verified.sound().isEmpty()) {
                            return verified;
                        }
                    }
                    // Every backup that was read has since been pruned. Only this second pass
                    // blocks pruning; otherwise regular verification could block it forever.
                    try (Repository repository = places.openShared()) {
                        return RepositoryCheck.run(repository, told);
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
                    try (Repository repository = places.openLocked()) {
                        repository.claim(found -> found);
                        return Sweep.prune(repository, keep, Long.MAX_VALUE)
                                .finish(Progress.none());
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
        return call(
                "restore from",
                listener,
                told -> new Restorer(places, clock, random, target, told).restore(point, line));
    }

    private interface Work<T> {
        T run(ProgressListener listener) throws IOException;
    }

    private <T> T call(String name, ProgressListener listener, Work<T> work) {
        CallerProgress progress = new CallerProgress(listener);
        try {
            return progress.await(scheduler, "backup", () -> work.run(progress));
        } catch (IOException e) {
            throw new LogKVException.Io("cannot " + name + " " + location() + ": " + e, e);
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
