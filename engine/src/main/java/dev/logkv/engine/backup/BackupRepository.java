package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.BackupCipher;
import dev.logkv.BackupStorage;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.continuous.BackupFollower;
import dev.logkv.engine.backup.continuous.FullRepository;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.repository.ClusterChoice;
import dev.logkv.engine.backup.repository.ForwardingStorage;
import dev.logkv.engine.backup.repository.LogHold;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.repository.ShardRole;
import dev.logkv.engine.backup.repository.Takeover;
import dev.logkv.engine.backup.repository.Waiting;
import dev.logkv.engine.backup.restore.RepositoryCheck;
import dev.logkv.engine.backup.restore.RestorePoint;
import dev.logkv.engine.backup.restore.Restorer;
import dev.logkv.engine.backup.writer.BackupWriter;
import dev.logkv.engine.backup.writer.RetentionRule;
import dev.logkv.engine.backup.writer.Sweep;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.serving.BackupReplica;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.serving.Upkeep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Backs the public {@link Backup} class: the operations on one backup repository. File I/O runs on
 * engine threads while the caller waits.
 */
public final class BackupRepository {

    /** The pause between two polls of a followed store, in milliseconds. */
    private static final long CYCLE_MILLIS = 1_000;

    private static final String FOLLOW = "follow a store in";
    private static final String LIST = "list the backups in";

    private final InstantSource clock;
    private final RepositoryPaths places;
    private final Restorer restorer;

    /**
     * Creates a handle on a repository.
     *
     * @param scheduler provides the threads for file I/O
     * @param clock timestamps the backups
     */
    public BackupRepository(
            FileSystem fileSystem, Scheduler scheduler, InstantSource clock, RepositorySite site) {

        this(
                clock,
                new RepositoryPaths(fileSystem, scheduler, site, null, false, null),
                new Restorer(clock));
    }

    private BackupRepository(InstantSource clock, RepositoryPaths places, Restorer restorer) {
        this.clock = clock;
        this.places = places;
        this.restorer = restorer;
    }

    /** Returns a repository on the real file system. */
    public static BackupRepository real(Path path) {
        return real(new RepositorySite.Local(path));
    }

    /** Returns a repository in an object store, for stores on the real file system. */
    public static BackupRepository real(BackupStorage storage) {
        return real(new RepositorySite.Remote(storage));
    }

    private static BackupRepository real(RepositorySite site) {
        var scheduler = new ThreadScheduler("logkv-backup-");
        return new BackupRepository(new DiskFileSystem(), scheduler, InstantSource.system(), site);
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

    /** Returns the repository of a replica's shard. */
    public BackupRepository asReplica(BackupReplica replica) {
        return with(
                places.shard(replica.identity().shard()).inRole(new ShardRole(places, replica)));
    }

    /** See {@link Backup#asOnlyWriter}. */
    public BackupRepository asOnlyWriter() {
        return with(places.through(ForwardingStorage::withoutConditions));
    }

    /** See {@link Backup#allowingLoss}. */
    public BackupRepository allowingLoss(Duration most, Consumer<String> warnings) {
        return new BackupRepository(clock, places, restorer.allowingLoss(most, warnings));
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#leader}. */
    public Optional<Leader> leader() {
        return inspect((from, ignored) -> from.head()).leader();
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#isFounderKept}. */
    public boolean isFounderKept() {
        Head first = inspect((from, ignored) -> from.shard(0).head());
        return first.leader().isPresent()
                && first.roster().members().size() == 1
                && first.founder().isPresent();
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#ofOneCluster}. */
    public BackupRepository ofOneCluster(int line) {
        return new BackupRepository(
                clock,
                places,
                restorer.choosing(inspect((from, ignored) -> ClusterChoice.of(from, line))));
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#settle}. */
    public void settle(UUID cluster) {
        for (int shard : shards()) {
            RepositoryPaths of = places.shard(shard);
            if (inspect((_, _) -> of.head()).roster().member(cluster).isPresent()) {
                outwait(
                        "adopt",
                        ProgressListener.NONE,
                        ignored -> {
                            of.amend(roster ->
                                    roster.member(cluster).map(roster::settledFor).orElse(roster));
                            return shard;
                        });
            } else if (shard == 0) {
                throw new IllegalArgumentException(
                        location()
                                + " does not know this cluster; start its nodes once with --backup-adopt");
            }
        }
    }

    private BackupRepository with(RepositoryPaths others) {
        return new BackupRepository(clock, others, restorer);
    }

    /** See {@link Backup#location}. */
    public String location() {
        return places.site().text();
    }

    /** See {@link Backup#shards}. */
    public List<Integer> shards() {
        return inspect((from, ignored) -> from.shards());
    }

    /** See {@link Backup#isEmpty}. */
    public boolean isEmpty() {
        return inspect((from, ignored) -> {
            try (Repository repository = from.openIfPresent(false)) {
                return repository == null || repository.contents().isEmpty();
            }
        });
    }

    /**
     * Checks that a repository that seems {@linkplain #isEmpty empty} is really unused: its
     * directory must be accessible, and it must have no backups of a cluster's shards.
     */
    public void checkUnused() {
        if (places.site() instanceof RepositorySite.Local(Path path)
                && !call(LIST, ignored -> places.fileSystem().isDirectory(path))) {
            throw new IllegalArgumentException(
                    "the backup directory %s is missing or inaccessible. Mount it, or create it before the first start"
                            .formatted(path));
        }
        if (shards().stream().anyMatch(number -> !shard(number).isEmpty())) {
            throw new IllegalArgumentException(location() + " has the backups of a cluster");
        }
    }

    /** Returns the repository's directory, or nothing if it is in an object store. */
    public Optional<Path> directory() {
        return places.site() instanceof RepositorySite.Local(Path path)
                ? Optional.of(path)
                : Optional.empty();
    }

    /** Returns whether a directory has a store, other than an interrupted restore. */
    public boolean hasStore(Path store) {
        return call("restore from", ignored -> places.hasStore(store));
    }

    /** See {@link Backup#start}. */
    public ContinuousBackup start(Path store, ContinuousBackup.Policy policy) {
        return start(store, policy, new Upkeep());
    }

    public ContinuousBackup start(Path store, ContinuousBackup.Policy policy, Upkeep upkeep) {
        BackgroundBackup backup = unstarted(store, policy, upkeep);
        places.scheduler().detach("continuous", backup::run);
        return backup;
    }

    public BackgroundBackup unstarted(Path store, ContinuousBackup.Policy policy) {
        return unstarted(store, policy, new Upkeep());
    }

    /** Returns a continuous backup whose cycles the caller runs. */
    public BackgroundBackup unstarted(Path store, ContinuousBackup.Policy policy, Upkeep upkeep) {
        return call(
                FOLLOW,
                ignored -> {
                    places.checkSource(store);
                    return new BackgroundBackup(places, clock, store, policy, upkeep);
                });
    }

    /** See {@link Backup#create}. */
    public Backup.Created create(Path store, ProgressListener listener) {
        List<String> warnings = new ArrayList<>();
        Takeover takeover = takeover(store, Takeover.Mode.ONCE);
        Backup.Created made =
                outwait(
                        "make a backup in",
                        listener,
                        told -> createLocked(store, takeover, warnings, told));
        Optional.ofNullable(takeover.dispute()).ifPresent(warnings::add);
        log(warnings);
        return made;
    }

    private Takeover takeover(Path store, Takeover.Mode mode) {
        return new Takeover(places, clock, store, mode, Roster.NO_PERIOD, new Upkeep());
    }

    /** See {@link Backup#keepLog}. */
    public void keepLog(Path store, long bytes) {
        call(
                "keep the log for",
                ignored -> {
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
        Takeover takeover = takeover(store, Takeover.Mode.FOLLOW);
        for (String told = null; ; pause(Waiting.POLL_MILLIS)) {
            BackupFollower follower =
                    outwait(FOLLOW, listener, ignored -> follower(store, takeover, every, keep));
            try {
                if (takeover.dispute() != null && told == null) {
                    follower.warnings().add(takeover.dispute());
                }
                told = takeover.dispute();
                if (!followUntilTurnEnds(follower, shouldContinue, listener)) {
                    return;
                }
            } catch (LogKVException.Locked fenced) {
                if (!call(FOLLOW, ignored -> takeover.hasRival())) {
                    throw fenced;
                }
            } finally {
                call(
                        FOLLOW,
                        ignored -> {
                            follower.close();
                            return store;
                        });
            }
        }
    }

    /** Runs cycles until another writer needs the repository, or returns false at the end. */
    private boolean followUntilTurnEnds(
            BackupFollower follower,
            Predicate<? super Backup.Created> shouldContinue,
            ProgressListener listener) {
        while (true) {
            boolean mustYield =
                    places.call(
                            FOLLOW,
                            listener,
                            told -> {
                                follower.cycle(told);
                                return follower.mustYield();
                            });
            log(follower.warnings());
            if (!shouldContinue.test(follower.created())) {
                if (places.site() instanceof RepositorySite.Remote) {
                    // Commit the current time as restorable. While the store is idle, cycles
                    // only rarely record their time in an object store.
                    places.call(
                            FOLLOW,
                            listener,
                            ignored -> {
                                follower.copyLast();
                                return follower;
                            });
                }
                return false;
            } else if (mustYield) {
                return true;
            }
            pause(CYCLE_MILLIS);
        }
    }

    private void pause(long millis) {
        places.scheduler().pause(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Repeats an attempt to claim the repository for as long as another writer goes first. */
    private <T> T outwait(String name, ProgressListener listener, RepositoryPaths.Work<T> attempt) {
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return places.call(name, listener, attempt);
            } catch (Waiting waiting) {
                if (isFirst) {
                    log(new ArrayList<>(List.of("waiting: " + waiting.getMessage())));
                }
                listener.progress(0, 0); // lets the caller cancel
                pause(waiting.pauseMillis());
            }
        }
    }

    private BackupFollower follower(Path store, Takeover takeover, Duration every, int keep)
            throws IOException {
        places.checkSource(store);
        Repository repository = takeover.open(ignored -> {});
        try {
            long heldBytes = Math.max(places.hold(store).bytes(), Hold.BYTES_MAX);
            var follower =
                    new BackupFollower(
                            places,
                            clock,
                            store,
                            repository,
                            takeover.prepare(repository),
                            new BackupFollower.Schedule(every, keep, null, heldBytes, CYCLE_MILLIS),
                            new FullRepository(places, store),
                            () -> BackupFollower.Order.RUN);
            if (takeover.dispute() != null) {
                follower.resumeTurn();
            }
            return follower;
        } catch (Throwable failure) {
            Cleanup.after(failure, repository::close);
            throw failure;
        }
    }

    private Backup.Created createLocked(
            Path store, Takeover takeover, List<String> warnings, ProgressListener listener)
            throws IOException {
        long began = System.nanoTime();
        places.checkSource(store);
        // Lock before reading the store, so that no existing backup can be newer than this one.
        try (Repository repository = takeover.open(ignored -> {})) {
            Head.Claim claim = takeover.prepare(repository);
            BackupWriter.Written written = null;
            for (boolean isFirst = true; written == null; isFirst = false) {
                try {
                    written = write(store, repository, claim, listener);
                } catch (IOException e) {
                    if (!ObjectStore.isFull(e)) {
                        throw e;
                    } else if (!isFirst || !deleteGarbage(store, repository)) {
                        BackupWriter.cleanUp(repository, e);
                        throw Sweep.stillFull(repository, e, 1);
                    }
                }
            }
            long now = clock.millis();
            Sweep.unneeded(repository);
            warnings.addAll(repository.objects().warnings);
            release(places.hold(store), written.backup(), now);
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            return Reports.created(
                    written.backup(), written.newBytes(), written.sharedBytes(), took);
        }
    }

    private BackupWriter.Written write(
            Path store, Repository repository, Head.Claim claim, ProgressListener listener)
            throws IOException {
        repository.claim(claim);
        if (repository.isSlowToList()) {
            // List the objects anyway. Unlike in a continuous backup, no later backup would
            // upload missing objects again.
            repository.objects().refresh(ProgressCounter.none());
        }
        var request =
                new BackupWriter.Request(clock.millis(), false, OptionalLong.empty(), false, true);
        return BackupWriter.backUp(places, store, repository, request, listener);
    }

    /** Deletes what failed backups have left of files that are gone, and returns whether it did. */
    private boolean deleteGarbage(Path store, Repository repository) throws IOException {
        return Sweep.makeRoom(repository, RetentionRule.KEEP_ALL, places.files(store)).bytes() > 0;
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
        return inspect((from, ignored) -> {
            try (Repository repository = from.open()) {
                return Reports.listing(repository.contents());
            }
        });
    }

    /** See {@link Backup#verify}. */
    public Backup.Verified verify(ProgressListener listener) {
        return restorer.read(
                places,
                "verify the backups in",
                listener,
                (from, told) -> {
                    try (Repository repository = from.open()) {
                        Backup.Verified verified =
                                RepositoryCheck.run(repository, clock.millis(), told);
                        if (!verified.isSound() || !verified.sound().isEmpty()) {
                            return verified;
                        }
                    }
                    // Every backup that was read has since been pruned. Only this second pass
                    // blocks pruning; otherwise regular verification could block it forever.
                    try (Repository repository = from.openShared()) {
                        return RepositoryCheck.run(repository, clock.millis(), told);
                    }
                });
    }

    /** See {@link Backup#prune}. */
    public Backup.Pruned prune(int keep) {
        checkKeep(keep);
        return call(
                "delete backups in",
                ignored -> {
                    places.open().close();
                    try (Repository repository = places.openLocked()) {
                        boolean isClaimed = repository.tryClaimToPrune();
                        Backup.Pruned pruned =
                                Sweep.prune(repository, new RetentionRule.ByCount(keep));
                        if (!isClaimed && repository.tryClaimToPrune()) {
                            Sweep.unneeded(repository); // commits what the prune has done
                        }
                        String problem = repository.objects().deletionProblem();
                        if (problem != null) {
                            throw new IOException(problem);
                        }
                        return pruned;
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
        return restore(target, point, RestorePoint.ANY_LINE, listener);
    }

    /** See {@link Backup#inLine}. */
    public Backup.Restored restore(
            Path target, RestorePoint point, int line, ProgressListener listener) {
        return restorer.restore(places, target, point, line, listener);
    }

    private <T> T inspect(Restorer.Reading<T> work) {
        return restorer.read(places, LIST, ProgressListener.NONE, work);
    }

    private <T> T call(String name, RepositoryPaths.Work<T> work) {
        return places.call(name, ProgressListener.NONE, work);
    }

    /** Logs and clears the warnings. Runs on the caller's thread, because a logger is user code. */
    private static void log(Collection<String> warnings) {
        warnings.forEach(
                warning -> System.getLogger("dev.logkv").log(System.Logger.Level.WARNING, warning));
        warnings.clear();
    }
}
