package dev.logkv.engine.backup.continuous;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Series;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.LogHold;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Ownership;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.ShardRole;
import dev.logkv.engine.backup.repository.Takeover;
import dev.logkv.engine.backup.writer.BackupWriter;
import dev.logkv.engine.backup.writer.LogTail;
import dev.logkv.engine.backup.writer.RetentionRule;
import dev.logkv.engine.backup.writer.Sweep;
import dev.logkv.engine.backup.writer.UnchangedFiles;
import dev.logkv.engine.fs.Cleanup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cycles of a continuous backup. Each cycle appends the store's new log records to the
 * latest backup. When a new backup is due, the cycle also creates it and prunes old backups, and
 * keeps copying the log meanwhile. A {@linkplain LogHold hold} stops the store from deleting log
 * segments that have not been copied. Engine threads only; not thread-safe.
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
            long copyMillis) {}

    /**
     * The minimum log growth that triggers an early backup. The log copied since the last backup
     * must exceed both this size and the size of the tables. A new backup shortens the log that a
     * restored store must replay.
     */
    private static final long LOG_BYTES_MIN = 256 << 20;

    /**
     * The log growth that triggers an early backup regardless of the size of the tables, because a
     * restored store must fit the log's memtables into memory.
     */
    private static final long LOG_BYTES_MAX = 1 << 30;

    /** The maximum delay before a failed backup is retried. */
    private static final long RETRY_MILLIS_MAX = 60_000;

    /**
     * The estimated heap use per stored chunk: one entry in a {@link
     * dev.logkv.engine.backup.format.ChunkList}, and three entries in {@link
     * dev.logkv.engine.backup.repository.ObjectSizes} while unused chunks are being deleted.
     */
    private static final long HEAP_BYTES_PER_CHUNK = 100;

    /**
     * The latest backup in the repository, and how up to date it is.
     *
     * @param millis the time up to which the backup contains all writes, by this machine's clock
     */
    record Reach(StoredBackup backup, long millis) {}

    /**
     * The time at which a cluster replica last caught up with its leader.
     *
     * @param lapses how often the replica has caught up after falling behind; see {@link
     *     dev.logkv.ContinuousBackup.Replica#lapses}
     */
    record CatchUp(long millis, long lapses) {}

    private final RepositoryPaths places;
    private final InstantSource clock;
    private final Path store;
    private final Repository repository;
    private final LogHold hold;
    private final Schedule schedule;

    /** Copies new log records into the latest backup; null if that backup cannot be extended. */
    private @Nullable LogTail tail;

    private volatile @Nullable Reach reach;

    /**
     * The backed-up files that are known to match the store's files, and need no new comparison.
     */
    private List<StoredFile> compared = List.of();

    private long newBytes;
    private long sharedBytes;
    private Duration duration = Duration.ZERO;

    /** The number of the first log segment that the hold retains, as of its last update. */
    private long heldSegment;

    /** When the log was last copied. */
    private long copiedMillis;

    /**
     * The time of the last heartbeat, a repository commit that only shows that this writer is
     * alive.
     */
    private long beatMillis;

    private long dueMillis = Long.MIN_VALUE;

    /** Whether a backup was already due when this follower started, and is still not complete. */
    private boolean isOverdue;

    private volatile boolean isFinished;

    private boolean isBackupOwed;
    private long backedUpSequence = -1;
    private long backedUpLogBytes;
    private boolean lacksObjects;

    /**
     * The number of lost heads at the last audit. It starts at -1, so that the first cycle prunes
     * and audits.
     */
    private int auditedLosses = -1;

    private volatile @Nullable String olderLoss;
    private long lapses;

    /**
     * The replica's catch-up time while the next commit must start a new timeline, otherwise empty.
     * See {@link #fork}.
     */
    private OptionalLong forkMillis = OptionalLong.empty();

    /**
     * Claims a repository for writing, and places a hold on the store's log. The caller has checked
     * that the store may be backed up to this repository.
     *
     * @param repository is closed with this object, but not if this throws
     */
    public BackupFollower(
            RepositoryPaths places,
            InstantSource clock,
            Path store,
            Repository repository,
            Head.Claim claim,
            Schedule schedule)
            throws IOException {
        this.places = places;
        this.clock = clock;
        this.store = store;
        this.repository = repository;
        this.hold = places.hold(store);
        this.schedule = schedule;
        hold.begin(schedule.heldBytes, clock.millis());
        repository.claim(claim);
        beatMillis = clock.millis();
    }

    /**
     * Runs one cycle. If a new backup fails, as on a corrupt table, later cycles still copy the log
     * until the backup is retried.
     *
     * @param isLast whether this is the final cycle, which also syncs and copies the records that
     *     are not durable yet. It makes a new backup only if the log has a gap, or the backup
     *     {@link #isOverdue}
     * @param listener receives the progress of a new backup
     */
    public void cycle(boolean isLast, ProgressListener listener) throws IOException {
        long now = clock.millis();
        // Limit the wait to one interval, in case the clock was set back.
        dueMillis = Math.min(dueMillis, now + schedule.every.toMillis());
        boolean isDue = isLast ? isOverdue : now >= dueMillis;
        boolean isExtended = extend(isLast);
        isFinished = isLast && isExtended;
        // If the head (the object that lists the backups) was found missing, check whether other
        // objects were deleted too.
        boolean mustAudit = repository.catalog().chain().losses() != auditedLosses;
        boolean wantsBackup = !isExtended || isDue || (!isLast && !isBackupOwed && hasLongLog());
        if (!wantsBackup && (isLast || !mustAudit)) {
            return;
        }
        isBackupOwed = true;
        try {
            if (wantsBackup && needsBackup()) {
                backUp(isDue, isLast, listener);
                isFinished = isLast;
                backedUpSequence = latest().sequence();
                backedUpLogBytes = logBytes(latest());
            }
            prune(listener);
            isBackupOwed = false;
            isOverdue = false;
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } finally {
            if (isBackupOwed) {
                dueMillis = clock.millis() + Math.min(RETRY_MILLIS_MAX, schedule.every.toMillis());
            } else if (isDue) {
                dueMillis = now + schedule.every.toMillis();
            }
        }
    }

    /**
     * Returns whether a backup that is due must be made. An unchanged store needs one only to
     * displace an outdated backup with other files, which may contain erased values, from the two
     * newest.
     */
    private boolean needsBackup() throws IOException {
        if (!(rule() instanceof RetentionRule.ByAge rule)
                || tail == null
                || latest().sequence() != backedUpSequence
                || tail.hasOtherTables()) {
            return true;
        }
        Series series = Series.all(repository.contents().backups()).getLast();
        int second = series.backups().size() - 2;
        return rule.firstNeeded(RetentionRule.Dated.of(series)) > second
                && second >= 0
                && !series.backups().get(second).allFiles().equals(latest().allFiles());
    }

    private RetentionRule rule() {
        return schedule.retention == null
                ? new RetentionRule.ByCount(schedule.keep)
                : new RetentionRule.ByAge(completeMillis(), schedule.retention.toMillis());
    }

    private boolean hasLongLog() {
        long logBytes = logBytes(latest());
        return logBytes - backedUpLogBytes
                > Math.clamp(latest().bytes() - logBytes, LOG_BYTES_MIN, LOG_BYTES_MAX);
    }

    private static long logBytes(StoredBackup backup) {
        return backup.log().stream().mapToLong(part -> part.file().bytes()).sum();
    }

    /** Returns whether the latest attempt to make a new backup failed. */
    boolean isBackupOwed() {
        return isBackupOwed;
    }

    /** Returns whether the last cycle has copied all writes. Any thread may call this. */
    boolean isFinished() {
        return isFinished;
    }

    /** Returns whether the newest backup lacks objects, which the next cycle uploads. */
    boolean lacksObjects() {
        return lacksObjects;
    }

    /**
     * Returns a problem that does not prevent restoring the newest state: missing objects of older
     * backups, or a failed deletion. Any thread may call this.
     */
    Optional<String> warning() {
        return Optional.ofNullable(olderLoss)
                .or(() -> Optional.ofNullable(repository.objects().deletionProblem()));
    }

    /** Returns the messages that the caller logs and removes between cycles. */
    public Queue<String> warnings() {
        return repository.objects().warnings;
    }

    /**
     * Makes the next {@link #resume} start a new timeline, which is a separate history of restore
     * points. The replica's log is not used to restore a time before the timeline's start.
     */
    void fork(CatchUp since) {
        forkMillis = OptionalLong.of(since.millis);
        lapses = since.lapses;
    }

    /**
     * Cancels the cycle if the store is a replica that is behind its leader, or has been behind
     * since the last {@link #fork}. A log with the leader's timestamps can be copied at any time.
     */
    private void checkCurrent() {
        ShardRole role = places.role();
        if (role != null
                && !role.hasLeaderTimes()
                && (role.isBehind() || role.replica().lapses() != lapses)) {
            // The caller must call fork before the next cycle.
            throw new CancellationException();
        }
    }

    /** Returns whether the repository is a directory, which this follower has locked. */
    boolean isLocal() {
        return repository.objects().isLocal();
    }

    /**
     * Returns the time up to which the store has all writes, by the clock of its log. That is the
     * current time, unless the store is a cluster replica.
     */
    private long completeMillis() {
        ShardRole role = places.role();
        return role == null ? clock.millis() : role.completeMillis(clock);
    }

    /**
     * Returns how far this machine's clock is ahead of the cluster's clock, which dates a replica's
     * log. The status adds it to a backup's time, so that clock skew does not count as lag. It is 0
     * if the log uses this machine's clock.
     */
    private long offsetMillis() {
        ShardRole role = places.role();
        return role == null || !role.hasLeaderTimes()
                ? 0
                : clock.millis() - role.replica().staleness().toMillis() - completeMillis();
    }

    /**
     * Returns the latest backup and how up to date it is, or null before the first commit. Any
     * thread may call this.
     */
    @Nullable Reach reach() {
        return reach;
    }

    /** Returns the bytes written to the repository. Any thread may call this. */
    long writtenBytes() {
        return repository.objects().writtenBytes();
    }

    /** Returns whether {@link #extend} may succeed. */
    boolean isTailing() {
        return tail != null;
    }

    /**
     * Resumes copying the log after a failure or a restart, if the store still has its log from the
     * end of the repository's newest backup. The scheduled backup of another writer is not
     * modified: the log is appended to an extra backup that shares its tables. Later writers append
     * to the same extra backup, so the number of backups does not grow with the number of restarts.
     */
    void resume() throws IOException {
        closeTail();
        RepositoryListing contents = repository.reload();
        Ownership.Accepted accepted =
                Takeover.accept(places, store, contents, clock.millis(), forkMillis);
        StoredBackup previous = accepted.previous();
        if (previous == null || !previous.files().equals(compared)) {
            compared = List.of();
        }

        if (previous != null
                && previous.number() + 1 == contents.nextNumber()
                && repository.objects().hasAll(previous)) {
            try {
                tail =
                        LogTail.open(
                                places.fileSystem(),
                                store,
                                repository,
                                forkMillis.isEmpty()
                                                && (reach != null || isReusable(previous, accepted))
                                        ? previous
                                        : previous.asExtra(
                                                contents.nextNumber(), accepted.lineage()));
            } catch (LogKVException.Corruption unreadable) {
                // Treat the unreadable log as a gap. The next cycle makes a new backup, which fails
                // if the store is really corrupt.
            }
        }
        if (reach == null && schedule.retention != null) {
            resumeSchedule(tail == null ? List.of() : contents.backups());
        }
    }

    /**
     * Makes the next backup due one interval after the end of the last scheduled backup, or now if
     * there is none.
     */
    private void resumeSchedule(List<StoredBackup> continued) {
        long waitMillis =
                continued.reversed().stream()
                        .filter(backup -> !backup.isExtra())
                        .mapToLong(backup -> completeMillis() - backup.madeMillis())
                        .map(age -> age < 0 ? 0 : schedule.every.toMillis() - age)
                        .findFirst()
                        .orElse(0);
        dueMillis = clock.millis() + waitMillis;
        isOverdue = waitMillis <= 0;
    }

    private static boolean isReusable(StoredBackup previous, Ownership.Accepted accepted) {
        return previous.isExtra()
                && previous.lineage().isAdopting()
                && previous.lineage().location().equals(accepted.lineage().location());
    }

    /**
     * Extends the latest backup with new log records.
     *
     * @param isLast see {@link LogTail#copy}
     * @return false if the backup cannot be extended, so that a new backup is needed
     */
    public boolean extend(boolean isLast) throws IOException {
        // Stop if a cluster has begun to back up to this directory. The cluster cannot claim a
        // directory that a standalone store's backup has locked, so the lock holder must check.
        if (places.role() == null && isLocal() && places.hasCluster()) {
            throw Ownership.ofCluster(places.site().text());
        }
        LogTail present = tail;
        if (present == null) {
            return false;
        }
        checkCurrent();
        long before = present.newBytes();
        long offset = offsetMillis();
        long began = completeMillis();
        StoredBackup longer;
        try {
            present.checkPath(places.fileSystem(), store);
            // A null retention means that the caller is Backup.follow. If its repository is local,
            // record the time of every cycle, so that the store can be restored to each of those
            // times.
            boolean recordsTime = isLast || (schedule.retention == null && isLocal());
            longer = present.copy(began, isLast, recordsTime);
        } catch (ObjectStore.Failure outage) {
            // Discard the tail, whose reader has advanced past records that were not copied.
            Cleanup.after(outage, this::closeTail);
            throw outage;
        } catch (IOException | LogKVException.Corruption | LogKVException.Io missed) {
            closeTail();
            // Treat the failure as a gap in the log. The new backup that follows fails if the
            // problem is more serious.
            return false;
        }
        copiedMillis = clock.millis();
        newBytes += present.newBytes() - before;
        advanceTo(longer, present.completeMillis() + offset);
        return true;
    }

    /**
     * Makes a new backup. A scheduled backup to a local directory also rereads the files that it
     * shares with the previous backup.
     *
     * @param isDue whether the schedule calls for this backup
     * @param isLast whether a caller waits to stop, so that the backup must read only the new files
     */
    private void backUp(boolean isDue, boolean isLast, ProgressListener listener)
            throws IOException {
        long began = System.nanoTime();
        copiedMillis = clock.millis();
        if (reach != null) {
            repository.reload();
            if (!repository.isSlowToList()) {
                repository.objects().refresh(new ProgressCounter(copying(listener), 0));
            }
        }
        if (hold.bytes() == 0) {
            // The hold is gone, so the store was replaced. Check the new store before placing a
            // hold in it: it may be a copy, or an unrelated store that must not be modified.
            Takeover.accept(places, store, repository.contents(), clock.millis(), forkMillis);
            hold.begin(schedule.heldBytes, clock.millis());
        }
        checkCurrent();
        boolean rereads = isDue && repository.objects().isLocal();
        BackupWriter.Written written =
                BackupWriter.backUp(
                        places,
                        store,
                        repository,
                        completeMillis(),
                        !isDue,
                        forkMillis,
                        isLast
                                ? UnchangedFiles.byManifest(repository.objects())
                                : (state, previous) ->
                                        isSameStore() && !rereads ? compared : List.of(),
                        copying(listener));
        closeTail();
        compared = written.backup().files();
        newBytes = written.newBytes();
        sharedBytes = written.sharedBytes();
        duration = Duration.ofNanos(System.nanoTime() - began);
        advanceTo(written.backup(), written.backup().madeMillis() + offsetMillis());
    }

    /**
     * Prunes like {@link Sweep#prune}, and then tails the log from the latest backup. Must be
     * called after each new backup.
     */
    private void prune(ProgressListener listener) throws IOException {
        closeTail();
        Sweep.Deletion deletion = Sweep.prune(repository, rule());
        long chunks = repository.chunks();
        if (chunks * HEAP_BYTES_PER_CHUNK > Runtime.getRuntime().maxMemory() / 2) {
            warnings()
                    .add(
                            "tracking the %s objects in %s takes half of the heap; shorten the retention, or enlarge the heap"
                                    .formatted(chunks, places.site().text()));
        }
        if (schedule.retention != null && !repository.contents().damaged().isEmpty()) {
            var damaged = repository.contents().damaged();
            warnings()
                    .add(
                            "%s backups in %s cannot be read, and no space is reclaimed until they expire: %s"
                                    .formatted(
                                            damaged.size(),
                                            places.site().text(),
                                            damaged.lastEntry().getValue().getMessage()));
        }
        // Use the latest backup as the repository now lists it, because pruning may have removed
        // the log parts that connected it to deleted backups.
        tail =
                LogTail.open(
                        places.fileSystem(),
                        store,
                        repository,
                        repository.contents().backups().getLast());
        deletion.finish(new ProgressCounter(copying(listener), 0));
        audit();
    }

    /**
     * Checks that the repository still has every object that the backups need, and warns if not.
     * For an object store, this reuses the listing made during pruning.
     */
    private void audit() throws IOException {
        if (repository.objects().isLocal()) {
            repository.objects().refresh(ProgressCounter.none());
        }
        auditedLosses = repository.catalog().chain().losses();
        long missing = repository.countMissing();
        lacksObjects = !repository.objects().hasAll(repository.contents().backups().getLast());
        if (lacksObjects) {
            warnings()
                    .add(
                            "objects are missing or archived in "
                                    + places.site().text()
                                    + ", and are uploaded again");
            closeTail(); // so that the next cycle makes a backup
        } else {
            String loss =
                    missing == 0
                            ? null
                            : "%s objects are missing or archived in %s; only restores to earlier points in time need them. 'logkv backups --verify' lists them"
                                    .formatted(missing, places.site().text());
            if (loss != null && !loss.equals(olderLoss)) {
                warnings().add(loss);
            }
            olderLoss = loss;
        }
    }

    /**
     * Returns a listener that also copies the log when that is due, and may throw an {@link
     * UncheckedIOException}.
     */
    private ProgressListener copying(ProgressListener listener) {
        return (done, total) -> {
            listener.progress(done, total);
            if (Math.abs(clock.millis() - copiedMillis) >= schedule.copyMillis) {
                try {
                    if (!extend(false)
                            && Math.abs(clock.millis() - beatMillis) >= LogTail.HEARTBEAT_MILLIS) {
                        beatMillis = clock.millis();
                        repository.catalog().beat();
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private void advanceTo(StoredBackup made, long completeMillis) throws IOException {
        reach = new Reach(made, completeMillis);
        forkMillis = OptionalLong.empty();
        if (made.end().segment() != heldSegment) {
            hold.release(made, clock.millis());
            heldSegment = made.end().segment();
        }
    }

    private boolean isSameStore() {
        return tail != null && tail.isStoreAt(places.fileSystem(), store);
    }

    /** Returns the latest backup, which must exist. */
    StoredBackup latest() {
        return Objects.requireNonNull(reach).backup;
    }

    /** Describes the {@link #latest} backup. */
    public Backup.Created created() {
        return Reports.created(latest(), newBytes, sharedBytes, duration);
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
        cleanup.run(this::closeTail);
        if (reach != null) {
            cleanup.run(() -> hold.release(latest(), clock.millis()));
        }
        cleanup.run(repository::close);
        cleanup.finish();
    }
}
