package dev.logkv.engine.backup.continuous;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.continuous.FullRepository.Outcome;
import dev.logkv.engine.backup.continuous.FullRepository.Upload;
import dev.logkv.engine.backup.continuous.Step.Facts;
import dev.logkv.engine.backup.continuous.Step.Failure;
import dev.logkv.engine.backup.continuous.Step.Log;
import dev.logkv.engine.backup.continuous.Step.Stop;
import dev.logkv.engine.backup.continuous.Step.Work;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Lineage;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.LogHold;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Ownership;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.ShardRole;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.backup.writer.BackupWriter;
import dev.logkv.engine.backup.writer.BackupWriter.Written;
import dev.logkv.engine.backup.writer.LogTail;
import dev.logkv.engine.backup.writer.RetentionRule;
import dev.logkv.engine.backup.writer.Sweep;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.store.checkpoint.StoredState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cycles of a continuous backup, as a sequence of {@link Step}s. Each cycle appends the
 * store's new log records to the latest backup. When a base is due, the cycle also makes it and
 * prunes old backups, and keeps copying the log meanwhile. A {@linkplain LogHold hold} stops the
 * store from deleting log segments that have not been copied. Engine threads only; not thread-safe.
 */
public final class BackupFollower implements AutoCloseable {

    /**
     * The intervals and retention limits of a continuous backup.
     *
     * @param every the interval between new backups
     * @param keep the number of scheduled backups that are kept if there is no retention period
     * @param retention the period that stays restorable, or null. With a retention, a due backup is
     *     skipped if the store has not changed; without one, every due backup is made
     * @param heldBytes the maximum size of the log that the store retains for the backup
     * @param copyMillis the interval at which the log is copied
     */
    public record Schedule(
            Duration every,
            int keep,
            @Nullable Duration retention,
            long heldBytes,
            long copyMillis) {
        static Schedule of(ContinuousBackup.Policy policy) {
            long copyMillis = policy.interval().toMillis();
            return new Schedule(
                    policy.every(), 0, policy.retention(), policy.logBytesMax(), copyMillis);
        }
    }

    /**
     * A base that is being written.
     *
     * @param isLast whether its state was captured after the order to stop
     */
    private record Base(BackupWriter writer, boolean isLast) {}

    /**
     * How up to date the latest backup is.
     *
     * @param millis the time up to which the backup contains all writes, by this machine's clock
     */
    record Reach(long sequence, long millis) {}

    private final Source source;

    private final Repository repository;
    private final LogHold hold;
    private final Schedule schedule;
    private final Supplier<Stop> orders;
    private final BaseSchedule bases;
    private final Audit audit;
    private final FullRepository whenFull;

    private Work work = Work.NONE;

    /** What the last step has thrown, or null. */
    private @Nullable Throwable thrown;

    /** Whether this cycle has had its {@link Step#RECLAIM}. */
    private boolean hasReclaimed;

    /** The upload that the last failure has interrupted. */
    private Upload failed = Upload.LOG;

    /** Whether the repository has been full since the last {@link #resume}. */
    private boolean wasFull;

    /** The base while the work is uploading or uploaded; otherwise null. */
    private @Nullable Base base;

    /** Whether the base shares the files that the manifest shows to be unchanged. */
    private boolean isHurried;

    /** The prune's job while the work is deleting; otherwise null. */
    private @Nullable Job deletion;

    /** Copies new log records into the latest backup; null if that backup cannot be extended. */
    private @Nullable LogTail tail;

    private volatile @Nullable Reach reach;
    private @Nullable Written latest;

    /**
     * The backed-up files that are known to match the store's files, and need no new comparison.
     */
    private List<StoredFile> compared = List.of();

    /** The number of the first log segment that the hold retains, as of its last update. */
    private long heldSegment;

    /** When the next log copy is due within this cycle, by the scheduler's clock. */
    private long copyMillis;

    /** Whether all writes from before the order to stop are committed. */
    private volatile boolean isCovered;

    /**
     * The replica's catch-up time while the next commit must start a new timeline, otherwise empty.
     * See {@link #fork}.
     */
    private OptionalLong forkMillis = OptionalLong.empty();

    /**
     * Claims a repository for writing, and places a hold on the store's log.
     *
     * @param repository is closed with this object, but not if this throws
     * @param orders tells whether the owner has asked for a stop, or has given up waiting for it
     */
    public BackupFollower(
            Repository repository,
            Head.Claim claim,
            Schedule schedule,
            FullRepository whenFull,
            Supplier<Stop> orders)
            throws IOException {
        this.whenFull = whenFull;
        this.source = repository.source();
        this.repository = repository;
        this.hold = source.hold();
        this.schedule = schedule;
        this.orders = orders;
        this.bases = new BaseSchedule(schedule.every);
        this.audit = new Audit(repository);
        Head.Claim holding =
                found -> {
                    Head next = claim.apply(found);
                    hold.begin(schedule.heldBytes); // only in a store that is accepted
                    return next;
                };
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                repository.claim(holding);
                return;
            } catch (IOException e) {
                if (!ObjectStore.isFull(e)) {
                    throw e;
                } else if (!isFirst || !whenFull.prune(repository, rule(), Set.of())) {
                    throw stillFull(e);
                }
            }
        }
    }

    /**
     * Runs one cycle. If a base fails, as on a corrupt table, later cycles still copy the log until
     * the base is retried.
     *
     * @param listener receives the progress of a base
     * @return whether another writer needs a turn with the repository
     */
    public boolean cycle(ProgressListener listener) throws IOException {
        bases.limitWait(source.millis());
        copyMillis = Long.MIN_VALUE;
        work = work == Work.FINISHED ? Work.NONE : work;
        thrown = null;
        hasReclaimed = false;
        for (Step step = null; step != Step.DONE; ) {
            try {
                step = Step.next(facts());
                run(step, listener);
            } catch (Throwable failure) {
                if (thrown != null) {
                    throw failure;
                }
                thrown = failure;
                dropUnfinished(failure);
            }
        }
        return repository.writer().mustYield(repository);
    }

    private void dropUnfinished(Throwable failure) {
        boolean wasUploading = work == Work.UPLOADING || work == Work.UPLOADED;
        wasFull |= ObjectStore.isFull(failure);
        if (!ObjectStore.isFull(failure)) {
            whenFull.reset();
        } else if (wasUploading && logCopy() == null) {
            // A base that cannot begin has failed to copy the log up to a bulk load.
            failed = base == null || base.writer.hasBegunToJoin() ? Upload.JOIN : Upload.BASE;
        } else {
            failed = tail == null ? Upload.BASE : Upload.LOG;
        }
        if (work != Work.NONE && work != Work.FINISHED) {
            bases.failed(source.millis());
        }
        Cleanup.after(failure, this::closeWork);
        if (logCopy() != null) {
            // The tail's reader has advanced past records that were not copied.
            Cleanup.after(failure, this::closeTail);
        }
        if (wasUploading) {
            BackupWriter.cleanUp(repository, failure);
        }
    }

    /** Syncs and copies the remaining writes, and records the current time as restorable. */
    public void copyLast() throws IOException {
        for (beginCopy(true); logCopy() != null; ) {
            copy();
        }
    }

    private Facts facts() {
        Stop order = orders.get();
        Stop stop = order == Stop.PENDING && isCovered ? Stop.COVERED : order;
        Log log = tail == null ? Log.GAP : logCopy() == null ? Log.TAILED : Log.COPYING;
        boolean isIdle = work == Work.NONE && log == Log.TAILED && reach != null;
        return new Facts(
                log,
                work == Work.UPLOADING && base().writer.job().isDone() ? Work.UPLOADED : work,
                stop,
                failure(),
                source.ticks() >= copyMillis,
                bases.isDue(source.millis()) || (isIdle && bases.hasLongLog(latest().backup())),
                bases.isOwed(),
                audit.isDue() && !bases.hasFailed());
    }

    private Failure failure() {
        if (thrown == null) {
            return Failure.NONE;
        }
        return !hasReclaimed && ObjectStore.isFull(thrown) ? Failure.FULL : Failure.FINAL;
    }

    private void run(Step step, ProgressListener listener) throws IOException {
        boolean isStopping = orders.get() != Stop.NONE;
        switch (step) {
            case BEGIN_COPY -> beginCopy(isStopping);
            case COPY -> copy();
            case BEGIN_BASE -> beginBase(isStopping, listener);
            case UPLOAD -> upload(isStopping);
            case COMMIT_BASE -> commitBase();
            case PRUNE -> prune(listener);
            case DELETE -> delete();
            case RECLAIM -> reclaim();
            case FAIL -> rethrow();
            case DONE -> {}
        }
    }

    private void beginCopy(boolean isLast) throws IOException {
        copyMillis = source.ticks() + schedule.copyMillis;
        if (tail != null) {
            // A null retention means that the caller is Backup.follow. If its repository is local,
            // record the time of every cycle, so that the store can be restored to each of those
            // times.
            boolean recordsTime = isLast || (schedule.retention == null && objects().isLocal());
            boolean isBeat = repository.catalog().chain().isBeatDue(schedule.copyMillis);
            tail.begin(new LogTail.LogCopy(isLast, recordsTime, isBeat));
        } else {
            repository.beatIfDue(schedule.copyMillis);
        }
    }

    private void copy() throws IOException {
        LogTail present = Objects.requireNonNull(tail);
        boolean isLast = Objects.requireNonNull(present.logCopy()).isLast();

        long before = present.newBytes();
        long offset = offsetMillis();
        boolean hasCommitted;
        try {
            hasCommitted = present.advance(completeMillis());
        } catch (ObjectStore.Failure outage) {
            throw outage; // a failure of the repository leaves no gap in the log
        } catch (IOException | LogKVException.Corruption | LogKVException.Io missed) {
            // Treat the failure as a gap in the log. The base that follows fails if the problem is
            // more serious.
            closeTail();
            return;
        }
        Written earlier =
                latest == null ? new Written(present.backup(), 0, 0, Duration.ZERO) : latest;
        latest = earlier.extended(present.backup(), present.newBytes() - before);
        if (hasCommitted) {
            advanceTo(present.backup(), present.completeMillis() + offset);
        }
        if (present.logCopy() == null) {
            copyMillis = source.ticks() + schedule.copyMillis;
            isCovered = isLast && !present.isBeforeLoad();
            if (present.isBeforeLoad()) {
                closeTail();
            }
        }
    }

    /**
     * Begins a base. A scheduled one in a local directory also rereads the files that it shares
     * with the previous backup.
     */
    private void beginBase(boolean isLast, ProgressListener listener) throws IOException {
        closeWork();
        work = Work.COMMITTED; // without a base, the prune comes next

        boolean isDue = bases.isDue(source.millis());
        bases.begin(source.millis(), tail == null);
        if (rule() instanceof RetentionRule.ByAge rule
                && tail != null
                && bases.isRedundant(repository.kept(), rule)
                && !tail.hasOtherTables()) {
            return;
        }
        work = Work.UPLOADING;
        if (reach != null) {
            repository.reload();
        }
        if (hold.bytes() == 0) {
            // The hold is gone, so the store was replaced. Check the new store before placing a
            // hold in it: it may be a copy, or an unrelated store that must not be modified.
            accept();
            hold.begin(schedule.heldBytes);
        }

        boolean lists = reach != null && !repository.isSlowToList();
        var request =
                new BackupWriter.Request(
                        completeMillis(), !isDue, forkMillis, lists, !whenFull.omitsLog());
        base = new Base(BackupWriter.begin(repository, request, listener), isLast);
        isHurried = false;
        if (!(isDue && objects().isLocal()) && tail != null && tail.isSameStore()) {
            base.writer.share(compared);
        }
    }

    private void upload(boolean isStopping) throws IOException {
        if (isStopping && !isHurried) {
            isHurried = true;
            base().writer.shareUnchanged();
        }
        base().writer.job().advance();
    }

    private void commitBase() throws IOException {
        Base uploaded = base();
        Written written = uploaded.writer.commit();
        closeWork();
        work = Work.COMMITTED;
        closeTail();
        StoredBackup made = written.backup();
        bases.committed(made);
        whenFull.reset();
        compared = made.files();
        latest = written;
        advanceTo(made, made.madeMillis() + offsetMillis());
        isCovered = uploaded.isLast;
        tail = LogTail.open(repository, made);
    }

    private void prune(ProgressListener listener) throws IOException {
        boolean precedesBase = work == Work.NONE;
        work = Work.DELETING;
        Set<String> spared = precedesBase ? source.files() : Set.of();
        deletion = Sweep.begin(repository, rule(), spared, new ProgressCounter(listener, 0));
        if (tail != null) {
            tail.rebase(repository.kept().getLast());
        }
    }

    private void delete() throws IOException {
        Job job = Objects.requireNonNull(deletion);
        if (!job.isDone()) {
            job.advance();
            return;
        }
        audit.run(schedule.retention != null);
        closeWork();
        work = Work.FINISHED;
        bases.pruned();
        if (audit.lacksObjects()) {
            closeTail(); // so that the next cycle makes a base
        }
    }

    /** Prunes a full repository, and withdraws the failure unless a retry is pointless. */
    private void reclaim() throws IOException {
        hasReclaimed = true;
        Outcome outcome = whenFull.reclaim(repository, rule(), failed);
        if (outcome == Outcome.SKIPPED) {
            return;
        } else if (outcome == Outcome.SPARED) {
            bases.retry(source.millis());
        } else {
            bases.postpone(source.millis());
        }
        resume();
        copyMillis = Long.MIN_VALUE;
        thrown = null;
    }

    private IOException stillFull(Throwable failure) throws IOException {
        return Sweep.stillFull(repository, failure, schedule.retention == null ? 1 : 2);
    }

    private void rethrow() throws IOException {
        if (thrown != null && ObjectStore.isFull(thrown) && orders.get() != Stop.EXPIRED) {
            // There may be room for a heartbeat, which keeps a copy from taking over.
            var ignored = repository.tryCommit(() -> repository.beatIfDue(schedule.copyMillis));
            throw stillFull(thrown);
        }
        throw Cleanup.rethrown(Objects.requireNonNull(thrown));
    }

    private Base base() {
        return Objects.requireNonNull(base);
    }

    private Ownership.Accepted accept() throws IOException {
        try (StoredState state = source.state()) {
            return repository.writer().accept(repository, state, forkMillis);
        }
    }

    private LogTail.@Nullable LogCopy logCopy() {
        return tail == null ? null : tail.logCopy();
    }

    private RetentionRule rule() {
        return schedule.retention == null
                ? new RetentionRule.ByCount(schedule.keep)
                : new RetentionRule.ByAge(completeMillis(), schedule.retention.toMillis());
    }

    /** Returns whether the latest base or prune has failed. */
    boolean hasFailedBase() {
        return bases.hasFailed();
    }

    /** Returns whether all writes from before the order to stop are committed. Thread-safe. */
    boolean isCovered() {
        return isCovered;
    }

    /**
     * Omits the first {@link Audit}, which lists all objects. A writer that takes turns with
     * another would repeat it at each turn.
     */
    public void skipAudit() {
        audit.skip();
    }

    Audit audit() {
        return audit;
    }

    /**
     * Returns the repository's objects, whose warnings the caller logs and removes between cycles.
     */
    public ObjectStore objects() {
        return repository.objects();
    }

    /**
     * Makes the next {@link #resume} start a new timeline, which is a separate history of restore
     * points. The replica's log is not used to restore a time before the timeline's start.
     */
    void fork(long caughtUpMillis) {
        forkMillis = OptionalLong.of(caughtUpMillis);
    }

    /**
     * Returns the time up to which the store has all writes, by the clock of its log. That is the
     * current time, unless the store is a cluster replica.
     */
    private long completeMillis() {
        ShardRole role = source.places().role();
        return role == null ? source.millis() : role.completeMillis();
    }

    /**
     * Returns how far this machine's clock is ahead of the cluster's clock, which dates a replica's
     * log. The status adds it to a backup's time, so that clock skew does not count as lag. It is 0
     * if the log uses this machine's clock.
     */
    private long offsetMillis() {
        ShardRole role = source.places().role();
        return role == null
                ? 0
                : source.millis() - role.replica().staleness().toMillis() - completeMillis();
    }

    /**
     * Returns how up to date the latest backup is, or null before the first commit. Any thread may
     * call this.
     */
    @Nullable Reach reach() {
        return reach;
    }

    /**
     * Resumes copying the log after a failure or a restart, if the store still has its log from the
     * end of the repository's newest backup. The scheduled backup of another writer is not
     * modified: the log is appended to an extra backup that shares its tables. Later writers append
     * to the same extra backup, so the number of backups does not grow with the number of restarts.
     */
    public void resume() throws IOException {
        closeWork();
        closeTail();
        repository.expectLeftovers();
        RepositoryListing contents = repository.reload();
        if (wasFull && !objects().isLocal()) {
            repository.forgetUnreferenced();
            audit.request();
        }
        wasFull = false;
        Ownership.Accepted accepted = accept();
        StoredBackup previous = accepted.previous();
        if (previous == null || !previous.files().equals(compared)) {
            compared = List.of();
        }

        if (previous != null && !whenFull.prefersBase() && repository.objects().hasAll(previous)) {
            Lineage lineage = accepted.lineage();
            boolean isOwn = forkMillis.isEmpty() && isReusable(previous, lineage, contents);
            try {
                tail =
                        LogTail.open(
                                repository,
                                isOwn
                                        ? previous
                                        : previous.asExtra(contents.nextNumber(), lineage));
            } catch (LogKVException.Corruption unreadable) {
                // Treat the unreadable log as a gap. The next cycle makes a new backup, which fails
                // if the store is really corrupt.
            }
        }
        if (reach == null
                && (schedule.retention != null || repository.writer().dispute() != null)) {
            bases.resume(
                    tail == null ? List.of() : repository.kept(),
                    completeMillis(),
                    source.millis());
        }
    }

    /**
     * In a dispute, each store extends its own newest backup; otherwise only the last one grows.
     */
    private boolean isReusable(StoredBackup previous, Lineage own, RepositoryListing contents) {
        Lineage its = previous.lineage();
        return (reach != null || previous.isExtra())
                && (contents.isDisputed() || previous.number() + 1 == contents.nextNumber())
                && its.series() == own.series()
                && its.isCurrent() == own.isCurrent()
                && its.fork().equals(own.fork())
                && its.location().equals(own.location());
    }

    private void advanceTo(StoredBackup made, long completeMillis) throws IOException {

        reach = new Reach(made.sequence(), completeMillis);
        forkMillis = OptionalLong.empty();
        if (made.end().segment() != heldSegment) {
            hold.release(made);
            heldSegment = made.end().segment();
        }
    }

    /** Describes the latest backup, which must exist. */
    public Backup.Created created() {
        return latest().created(latest().took());
    }

    private Written latest() {
        return Objects.requireNonNull(latest);
    }

    /** Drops the base or the deletion, after waiting for its requests. */
    private void closeWork() throws IOException {
        work = Work.NONE;
        if (deletion != null) {
            deletion.close();
            deletion = null;
        }
        Base open = base;
        base = null;
        try {
            if (open != null) {
                open.writer.close();
            }
        } catch (OutOfMemoryError e) {
            base = open; // as in closeTail
            throw e;
        }
    }

    private void closeTail() throws IOException {
        LogTail open = tail;
        tail = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (OutOfMemoryError e) {
            // Keep the reference to the LogTail so that closing it can be retried. resume() runs
            // after every failure and does that.
            tail = open;
            throw e;
        }
    }

    /** Lets the store delete the log that was copied, and closes the repository. */
    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        cleanup.run(this::closeWork);
        cleanup.run(this::closeTail);
        if (reach != null) {
            cleanup.run(() -> hold.release(latest().backup()));
        }
        cleanup.run(repository::close);
        cleanup.finish();
    }
}
