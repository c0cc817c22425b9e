package dev.logkv.engine.backup;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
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
 * The cycles of a continuous backup. Each extends the latest backup with the store's log, and makes
 * a new backup and prunes if that is due. The log is also copied meanwhile. Engine threads only;
 * not thread-safe.
 */
final class BackupFollower implements AutoCloseable {

    /**
     * What the cycles do.
     *
     * @param keep the number of backups that are kept at any age
     * @param retention the age up to which all are kept. If null, only their number counts, and an
     *     idle store gets backups too
     * @param heldBytes the limit of the hold on the store's log
     * @param copyMillis the interval at which the log is copied
     */
    record Schedule(
            Duration every,
            int keep,
            @Nullable Duration retention,
            long heldBytes,
            long copyMillis) {}

    /**
     * A longer log than this and than the tables causes a new backup, since a restored store must
     * replay it.
     */
    private static final long LOG_BYTES_MIN = 256 << 20;

    /** A longer log always does, since its memtables must fit into memory. */
    private static final long LOG_BYTES_MAX = 1 << 30;

    /** The longest time until a backup that has failed is due again. */
    private static final long RETRY_MILLIS_MAX = 60_000;

    /** A {@link ChunkList}'s entry, and three of {@link ObjectSizes} during a sweep. */
    private static final long HEAP_BYTES_PER_CHUNK = 100;

    /**
     * How far the repository reaches.
     *
     * @param millis the time up to which it has all writes
     */
    record Reach(StoredBackup backup, long millis) {}

    /**
     * When a replica has last caught up.
     *
     * @param lapses see {@link dev.logkv.ContinuousBackup.Replica#lapses}
     */
    record CatchUp(long millis, long lapses) {}

    private final RepositoryPaths places;
    private final InstantSource clock;
    private final Path store;
    private final Repository repository;
    private final LogHold hold;
    private final Schedule schedule;

    /** Null if the latest backup cannot be extended. */
    private @Nullable LogTail tail;

    private volatile @Nullable Reach reach;

    /** The files that this follower has compared with the store's. */
    private List<StoredFile> compared = List.of();

    private long newBytes;
    private long sharedBytes;
    private Duration duration = Duration.ZERO;

    /** The segment that the hold was last moved to. */
    private long heldSegment;

    /** When the log was last copied. */
    private long copiedMillis;

    /** When the head was last committed only to show that this writer is alive. */
    private long beatMillis;

    private long dueMillis = Long.MIN_VALUE;
    private boolean isBackupOwed;
    private long backedUpSequence = -1;
    private long backedUpLogBytes;
    private boolean lacksObjects;
    private int auditedLosses;
    private volatile @Nullable String olderLoss;
    private long lapses;

    /** Present while the next commit must start a timeline; see {@link #fork}. */
    private OptionalLong forkMillis = OptionalLong.empty();

    /**
     * Claims a repository that has accepted the store, and places a hold on the store's log.
     *
     * @param repository is closed with this object, but not if this throws
     */
    BackupFollower(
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
     * until it is due again.
     *
     * @param isLast see {@link LogTail#copy}; no backup is then made unless the log has a gap
     * @param listener receives the progress of a new backup
     */
    void cycle(boolean isLast, ProgressListener listener) throws IOException {
        long now = clock.millis();
        dueMillis =
                Math.min(
                        dueMillis,
                        now + schedule.every.toMillis()); // the clock may have been set back
        boolean isDue = now >= dueMillis;
        boolean isExtended = extend(isLast);
        // What has deleted the head may have deleted more.
        boolean mustAudit = repository.catalog().chain().losses() != auditedLosses;
        if (isExtended && !mustAudit && (isLast || !(isDue || (!isBackupOwed && hasLongLog())))) {
            return;
        }
        isBackupOwed = true;
        try {
            if (schedule.retention == null
                    || tail == null
                    || latest().sequence() != backedUpSequence) {
                backUp(isDue, listener);
                backedUpSequence = latest().sequence();
                backedUpLogBytes = logBytes(latest());
            }
            prune(listener);
            isBackupOwed = false;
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

    private boolean hasLongLog() {
        long logBytes = logBytes(latest());
        return logBytes - backedUpLogBytes
                > Math.clamp(latest().bytes() - logBytes, LOG_BYTES_MIN, LOG_BYTES_MAX);
    }

    private static long logBytes(StoredBackup backup) {
        return backup.log().stream().mapToLong(part -> part.file().bytes()).sum();
    }

    /** Returns whether the last new backup has failed. */
    boolean isBackupOwed() {
        return isBackupOwed;
    }

    /** Returns whether the newest backup lacks objects, which the next cycle uploads. */
    boolean lacksObjects() {
        return lacksObjects;
    }

    /**
     * Returns what is wrong although the newest state can be restored. Any thread may call this.
     */
    Optional<String> warning() {
        return Optional.ofNullable(olderLoss)
                .or(() -> Optional.ofNullable(repository.objects().deletionProblem()));
    }

    /** Returns the messages that the caller logs and removes between cycles. */
    Queue<String> warnings() {
        return repository.objects().warnings;
    }

    /**
     * Makes the next {@link #resume} start a timeline. A replica that has been behind has applied
     * writes long after they were made, so the times in between must not be restored from its log.
     */
    void fork(CatchUp since) {
        forkMillis = OptionalLong.of(since.millis);
        lapses = since.lapses;
    }

    /** Ends the cycle if a replica is behind, or has been since the last fork. */
    private void checkCurrent() {
        ShardRole role = places.role();
        if (role != null && (role.isBehind() || role.replica().lapses() != lapses)) {
            throw new CancellationException(); // the caller forks first
        }
    }

    /** Returns whether the repository is a directory, which this follower has locked. */
    boolean isLocal() {
        return repository.objects().isLocal();
    }

    /** Returns the time up to which the store has all writes. */
    private long currentMillis() {
        ShardRole role = places.role();
        return clock.millis() - (role == null ? 0 : role.replica().staleness().toMillis());
    }

    /** Returns null before the first commit. Any thread may call this. */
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
     * Continues from the repository's newest backup if the store's log does, after a failure or a
     * restart. Another writer's backup stays as it is, and an extra one with the same tables grows
     * instead.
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
                                reach != null && forkMillis.isEmpty()
                                        ? previous
                                        : previous.asExtra(
                                                contents.nextNumber(), accepted.lineage()));
            } catch (LogKVException.Corruption unreadable) {
                // A new backup will show whether this is more than a gap.
            }
        }
    }

    /**
     * Extends the latest backup with new log records.
     *
     * @param isLast see {@link LogTail#copy}
     * @return false if that takes a new backup
     */
    boolean extend(boolean isLast) throws IOException {
        // A cluster cannot claim a locked directory, so its standalone writer must look for one.
        if (places.role() == null && isLocal() && places.hasCluster()) {
            throw Ownership.ofCluster(places.site().text());
        }
        LogTail present = tail;
        if (present == null) {
            return false;
        }
        checkCurrent();
        long before = present.newBytes();
        long began = currentMillis();
        StoredBackup longer;
        try {
            present.checkPath(places.fileSystem(), store);
            // Backup.follow, which has no retention, keeps a directory restorable to every cycle.
            boolean recordsTime = isLast || (schedule.retention == null && isLocal());
            longer = present.copy(began, isLast, recordsTime);
        } catch (ObjectStore.Failure outage) {
            Cleanup.after(outage, this::closeTail); // it has read what it could not copy
            throw outage;
        } catch (IOException | LogKVException.Corruption | LogKVException.Io missed) {
            closeTail();
            return false; // a new backup will show whether this is more than a gap
        }
        copiedMillis = clock.millis();
        newBytes += present.newBytes() - before;
        advanceTo(longer, present.completeMillis());
        return true;
    }

    /** Makes a new backup. One that is due reads the files of the last again, in a directory. */
    private void backUp(boolean isDue, ProgressListener listener) throws IOException {
        long began = System.nanoTime();
        copiedMillis = clock.millis();
        if (reach != null) {
            repository.reload();
            if (!repository.isSlowToList()) {
                repository.objects().refresh(new ProgressCounter(copying(listener), 0));
            }
        }
        if (hold.bytes() == 0) {
            // The store was replaced by a copy, or by an unrelated store that must not be modified.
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
                        currentMillis(),
                        !isDue,
                        forkMillis,
                        () -> isSameStore() && !rereads ? compared : List.of(),
                        copying(listener));
        closeTail();
        compared = written.backup().files();
        newBytes = written.newBytes();
        sharedBytes = written.sharedBytes();
        duration = Duration.ofNanos(System.nanoTime() - began);
        advanceTo(written.backup(), written.backup().madeMillis());
    }

    /**
     * Prunes like {@link Sweep#prune}, and then tails the log from the latest backup. It must
     * follow each new backup.
     */
    private void prune(ProgressListener listener) throws IOException {
        closeTail();
        long sinceMillis =
                schedule.retention == null
                        ? Long.MAX_VALUE
                        : clock.millis() - schedule.retention.toMillis();
        Sweep.Deletion deletion = Sweep.prune(repository, schedule.keep, sinceMillis);
        long chunks = repository.chunks();
        if (chunks * HEAP_BYTES_PER_CHUNK > Runtime.getRuntime().maxMemory() / 2) {
            warnings()
                    .add(
                            "tracking the %s objects in %s takes half of the heap; shorten the retention, or enlarge the heap"
                                    .formatted(chunks, places.site().text()));
        }
        if (sinceMillis != Long.MAX_VALUE && !repository.contents().damaged().isEmpty()) {
            var damaged = repository.contents().damaged();
            warnings()
                    .add(
                            "%s backups in %s cannot be read, and no space is reclaimed until they expire: %s"
                                    .formatted(
                                            damaged.size(),
                                            places.site().text(),
                                            damaged.lastEntry().getValue().getMessage()));
        }
        // Pruning may have removed the parts that connected it to deleted backups.
        tail =
                LogTail.open(
                        places.fileSystem(),
                        store,
                        repository,
                        repository.contents().backups().getLast());
        deletion.finish(new ProgressCounter(copying(listener), 0));
        audit();
    }

    /** Compares the backups with the sweep's listing of the objects. */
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
    Backup.Created created() {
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
            tail = open; // for the resume that follows every failure
            throw e;
        }
    }

    /** Releases the hold on the log that was copied, and the repository. */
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
