package dev.logkv.engine.backup;

import static dev.logkv.engine.backup.writer.RetentionRule.KEEP_ALL;

import dev.logkv.Backup;
import dev.logkv.BackupCipher;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.continuous.BackgroundBackup;
import dev.logkv.engine.backup.continuous.BackupFollower;
import dev.logkv.engine.backup.continuous.FullRepository;
import dev.logkv.engine.backup.continuous.Step;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.repository.ClusterChoice;
import dev.logkv.engine.backup.repository.ForwardingStorage;
import dev.logkv.engine.backup.repository.LogHold;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.repository.ShardRole;
import dev.logkv.engine.backup.repository.Source;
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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Backs the public {@link Backup} class: the operations on one backup repository. File I/O runs on
 * engine threads while the caller waits.
 */
public final class BackupRepository {

    /** The pause between two polls of a followed store, in milliseconds. */
    private static final long CYCLE_MILLIS = 1_000;

    private static final String FOLLOW = "follow a store in";
    private static final String LIST = "list the backups in";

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
                new RepositoryPaths(fileSystem, scheduler, site, null, false, null),
                new Restorer(clock));
    }

    private BackupRepository(RepositoryPaths places, Restorer restorer) {
        this.places = places;
        this.restorer = restorer;
    }

    /** Returns a repository for stores on the real file system. */
    public static BackupRepository real(RepositorySite site) {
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
        return new BackupRepository(places, restorer.allowingLoss(most, warnings));
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#leader}. */
    public Optional<Leader> leader() {
        return inspect((from, ignored) -> from.head()).leader();
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#isFounderKept}. */
    public boolean isFounderKept() {
        return inspect((from, _) -> from.shard(0).head()).hasOnlyFounder();
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#ofOneCluster}. */
    public BackupRepository ofOneCluster(int line) {
        ClusterChoice choice = inspect((from, _) -> ClusterChoice.of(from, line));
        return new BackupRepository(places, restorer.choosing(choice));
    }

    /** See {@link dev.logkv.engine.tool.ServerBackups#settle}. */
    public void settle(UUID cluster) {
        for (int shard : shards()) {
            RepositoryPaths of = places.shard(shard);
            if (inspect((_, _) -> of.head()).roster().member(cluster).isPresent()) {
                UnaryOperator<Roster> change =
                        roster -> roster.member(cluster).map(roster::settledFor).orElse(roster);
                outwait("adopt", ProgressListener.NONE, action(() -> of.amend(change)));
            } else if (shard == 0) {
                throw new IllegalArgumentException(
                        location()
                                + " does not know this cluster; start its nodes once with --backup-adopt");
            }
        }
    }

    private BackupRepository with(RepositoryPaths others) {
        return new BackupRepository(others, restorer);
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
        return call(FOLLOW, _ -> new BackgroundBackup(source(store).checked(), policy, upkeep));
    }

    /** See {@link Backup#create}. */
    public Backup.Created create(Path store, ProgressListener listener) {
        List<String> warnings = new ArrayList<>();
        Takeover takeover = takeover(store, Takeover.Mode.ONCE);
        Backup.Created made =
                outwait("make a backup in", listener, told -> create(takeover, warnings, told));
        Optional.ofNullable(takeover.dispute()).ifPresent(dispute -> warnings.add(dispute.text()));
        log(warnings);
        return made;
    }

    private Source source(Path store) {
        return new Source(places, restorer.clock(), store);
    }

    private Takeover takeover(Path store, Takeover.Mode mode) {
        return new Takeover(source(store), mode, Roster.NO_PERIOD, new Upkeep());
    }

    /** See {@link Backup#keepLog}. */
    public void keepLog(Path store, long bytes) {
        String name = "keep the log for";
        LogHold hold = call(name, _ -> source(store).checked().hold());
        call(name, action(bytes > 0 ? () -> hold.begin(bytes) : hold::end));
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
        for (boolean isTold = false; ; pause(Waiting.POLL_MILLIS)) {
            BackupFollower follower =
                    outwait(FOLLOW, listener, _ -> follower(takeover, every, keep));
            try {
                Takeover.Dispute dispute = takeover.dispute();
                if (dispute != null && !isTold) {
                    follower.objects().warnings.add(dispute.text());
                }
                isTold = dispute != null;
                if (!runTurn(follower, shouldContinue, listener)) {
                    return;
                }
            } catch (LogKVException.Locked fenced) {
                if (!call(FOLLOW, _ -> takeover.hasRival())) {
                    throw fenced;
                }
            } finally {
                call(FOLLOW, action(follower::close));
            }
        }
    }

    /** Runs cycles until another writer needs the repository, or returns false at the end. */
    private boolean runTurn(
            BackupFollower follower,
            Predicate<? super Backup.Created> goesOn,
            ProgressListener listener) {
        for (; ; pause(CYCLE_MILLIS)) {
            boolean mustYield = places.call(FOLLOW, listener, follower::cycle);
            log(follower.objects().warnings);
            boolean isOver = !goesOn.test(follower.created());
            if (isOver && directory().isEmpty()) {
                // An idle store's cycles only rarely record their time in an object store.
                places.call(FOLLOW, listener, action(follower::copyLast));
            }
            if (isOver || mustYield) {
                return !isOver;
            }
        }
    }

    /** Adapts work that has no result. */
    private static RepositoryPaths.Work<Boolean> action(Repository.Commit work) {
        return _ -> {
            work.run();
            return true;
        };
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

    private static BackupFollower follower(Takeover takeover, Duration every, int keep)
            throws IOException {
        long heldBytes = Math.max(takeover.source().checked().hold().bytes(), Hold.BYTES_MAX);
        var schedule = new BackupFollower.Schedule(every, keep, null, heldBytes, CYCLE_MILLIS);
        Repository repository = takeover.open(_ -> {});
        try {
            Head.Claim claim = takeover.prepare(repository);
            var follower =
                    new BackupFollower(
                            repository,
                            claim,
                            schedule,
                            new FullRepository(),
                            () -> Step.Stop.NONE);
            if (takeover.dispute() != null) {
                follower.skipAudit();
                follower.resume();
            }
            return follower;
        } catch (Throwable failure) {
            Cleanup.after(failure, repository::close);
            throw failure;
        }
    }

    private Backup.Created create(
            Takeover takeover, List<String> warnings, ProgressListener listener)
            throws IOException {

        long began = System.nanoTime();
        Source source = takeover.source().checked();
        // Lock before reading the store, so that no existing backup can be newer than this one.
        try (Repository repository = takeover.open(ignored -> {})) {
            Head.Claim claim = takeover.prepare(repository);
            BackupWriter.Written written = null;
            for (boolean isFirst = true; written == null; isFirst = false) {
                try {
                    written = BackupWriter.backUp(repository, claim, listener);
                } catch (IOException e) {
                    if (!ObjectStore.isFull(e)) {
                        throw e;
                    }
                    // Delete what failed backups have left of files that are gone.
                    if (!isFirst
                            || Sweep.makeRoom(repository, KEEP_ALL, source.files()).bytes() == 0) {
                        BackupWriter.cleanUp(repository, e);
                        throw Sweep.stillFull(repository, e, 1);
                    }
                }
            }

            Sweep.unneeded(repository);
            warnings.addAll(repository.objects().warnings);
            try {
                source.hold().release(written.backup());
            } catch (IOException e) {
                // the backup succeeded; a store that is not writable just retains its log longer
            }
            return written.created(Duration.ofNanos(System.nanoTime() - began));
        }
    }

    /** See {@link Backup#list}. */
    public Backup.Listing list() {
        return inspect((from, ignored) -> {
            try (Repository repository = from.open(false)) {
                return Reports.listing(repository.contents());
            }
        });
    }

    /** See {@link Backup#verify}. */
    public Backup.Verified verify(ProgressListener listener) {
        return restorer.read(places, "verify the backups in", listener, this::verify);
    }

    private Backup.Verified verify(RepositoryPaths from, ProgressListener told) throws IOException {
        try (Repository repository = from.open(false)) {
            Backup.Verified verified =
                    RepositoryCheck.run(repository, restorer.clock().millis(), told);
            if (!verified.isSound() || !verified.sound().isEmpty()) {
                return verified;
            }
        }
        // Every backup that was read has since been pruned. Only this second pass
        // blocks pruning; otherwise regular verification could block it forever.
        try (Repository repository = from.open(true)) {
            return RepositoryCheck.run(repository, restorer.clock().millis(), told);
        }
    }

    /** See {@link Backup#prune}. */
    public Backup.Pruned prune(int keep) {
        checkKeep(keep);
        return call("delete backups in", _ -> prune(new RetentionRule.ByCount(keep)));
    }

    private Backup.Pruned prune(RetentionRule rule) throws IOException {
        places.open(false).close();
        try (Repository repository = places.openLocked(_ -> {})) {
            boolean isClaimed = repository.tryClaimToPrune();
            Backup.Pruned pruned = Sweep.makeRoom(repository, rule, Set.of());
            if (!isClaimed && repository.tryClaimToPrune()) {
                Sweep.unneeded(repository); // commits what the prune has done
            }
            String problem = repository.objects().deletionProblem();
            if (problem != null) {
                throw new IOException(problem);
            }
            return pruned;
        }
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
