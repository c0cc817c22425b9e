package dev.logkv;

import dev.logkv.engine.backup.BackupAccess;
import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.RepositorySite;
import dev.logkv.engine.backup.restore.RestorePoint;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A backup repository: incremental backups of a store in a directory or an object store, with
 * point-in-time recovery. Backups share unchanged files, so each takes only the space of its new
 * data. A store can be restored to any backup, and to most points in time between two backups; see
 * {@link #keepLog}.
 *
 * <pre>{@code
 * Backup backup = Backup.in(Path.of("backups"));
 * backup.create(Path.of("data"));                                     // the store may be open
 * backup.restore(Path.of("restored"));
 * backup.restoreUntil(Path.of("earlier"), Instant.now().minus(Duration.ofHours(1)));
 * }</pre>
 *
 * <p>This class is thread-safe, and the records that it returns are immutable. Only one process at
 * a time can add or delete backups; a competing process fails with {@link LogKVException.Locked}.
 * In a directory, the process that starts later fails. In an object store, a later process of the
 * same store takes over, and the earlier process fails. A copy of the store first waits, for up to
 * 90 seconds, until the earlier process is known to be gone, and is refused if that is alive.
 */
public final class Backup {

    private final BackupRepository repository;
    private final ProgressListener listener;
    private final int line;

    private Backup(BackupRepository repository, ProgressListener listener, int line) {
        this.repository = repository;
        this.listener = listener;
        this.line = line;
        BackupAccess.set(
                backup -> backup.repository,
                backup ->
                        new Backup(
                                backup.repository.ofOneCluster(backup.line),
                                backup.listener,
                                RestorePoint.ANY_LINE));
    }

    /**
     * Returns a handle to the repository in a directory. Nothing is read or created yet.
     *
     * @param directory the repository's directory, which {@link #create} creates if necessary
     */
    public static Backup in(Path directory) {
        return in(new RepositorySite.Local(directory));
    }

    /** Returns a handle to the repository in an object store. Nothing is read or created yet. */
    public static Backup in(BackupStorage storage) {
        return in(new RepositorySite.Remote(storage));
    }

    private static Backup in(RepositorySite site) {
        return new Backup(
                BackupRepository.real(site), ProgressListener.NONE, RestorePoint.ANY_LINE);
    }

    /**
     * Returns a handle to the repository at a URL or a path. Nothing is read or created yet.
     *
     * @param location a directory, or {@code s3://bucket/prefix}, which needs {@code logkv-s3} on
     *     the class path
     * @throws IllegalArgumentException if the URL is malformed, or no module provides its scheme
     */
    public static Backup at(String location) {
        if (!location.matches("(?s)\\p{Alpha}[\\p{Alnum}+.-]+://.*")) {
            if (location.matches("(?is)[\\s\"']*(s3:|arn:aws).*")) {
                throw new IllegalArgumentException(
                        "the URL must be s3://BUCKET/PREFIX, without quotes or spaces around it; for a directory of this name, start with ./");
            }
            return in(Path.of(location));
        }
        String scheme = location.substring(0, location.indexOf(':')).toLowerCase(Locale.ROOT);
        for (BackupStorageProvider provider :
                ServiceLoader.load(BackupStorageProvider.class, Backup.class.getClassLoader())) {
            if (provider.scheme().equalsIgnoreCase(scheme)) {
                return in(provider.open(location));
            }
        }
        throw new IllegalArgumentException(
                scheme.equals("s3")
                        ? "backups in S3 need dev.logkv:logkv-s3 and its dependencies on the class path"
                        : "backups cannot be stored at %s:// URLs; give a directory or s3://BUCKET/PREFIX"
                                .formatted(scheme));
    }

    /** Returns the repository's path or URL. */
    public String location() {
        return repository.location();
    }

    /**
     * Returns a handle to the same repository that encrypts what it writes, and authenticates what
     * it reads. A repository is encrypted from its first backup or not at all. Calls with a wrong
     * or missing key throw an {@link IllegalArgumentException} and change nothing.
     */
    public Backup encrypted(BackupCipher cipher) {
        return new Backup(repository.encrypted(Objects.requireNonNull(cipher)), listener, line);
    }

    /**
     * Returns a handle to the separate repository of a cluster's shard, at {@code shards/N} below
     * this one.
     */
    public Backup shard(int number) {
        if (number < 0) {
            throw new IllegalArgumentException("shard is " + number + "; must be at least 0");
        }
        return new Backup(repository.shard(number), listener, line);
    }

    /**
     * Returns the sorted numbers of the {@linkplain #shard shards} that have a repository here,
     * with or without a complete backup.
     */
    public List<Integer> shards() {
        return repository.shards();
    }

    /**
     * Returns a handle to the same repository that reports the progress of its calls to a listener.
     */
    public Backup withProgress(ProgressListener progress) {
        return new Backup(repository, progress, line);
    }

    /**
     * Returns a handle to the same repository whose restores use one timeline, unless they name a
     * backup. A restore or a repair starts a new timeline, so several timelines can cover the same
     * point in time. By default, a time is looked up in the timeline that was active then, and a
     * sequence number in the newest timeline that starts before it.
     *
     * @param timeline the timeline number, as in {@link Entry#line}
     * @throws IllegalArgumentException if the number is less than 1
     */
    public Backup inLine(int timeline) {
        if (timeline < 1) {
            throw new IllegalArgumentException("timeline is " + timeline + "; must be at least 1");
        }
        return new Backup(repository, listener, timeline);
    }

    /**
     * Returns a handle to the same repository whose backups declare their store to be the right
     * one. That settles a dispute between copies of the store, and accepts a copy that would be
     * refused. The other copies are refused from then on, and their backups are pruned with this
     * store's. One such backup is enough.
     */
    public Backup adopting() {
        return new Backup(repository.adopting(), listener, line);
    }

    /**
     * Returns a handle to the same repository for an object store that lacks conditional writes. A
     * later writer still fences off an earlier one, unless their requests overlap. Then both may
     * continue, and each may delete objects that the other's backups need.
     */
    public Backup asOnlyWriter() {
        return new Backup(repository.asOnlyWriter(), listener, line);
    }

    /**
     * Returns a handle to the same repository that tolerates a missing or corrupt part of the log.
     * A restore of the newest state or to a point in time then stops at the last intact write. By
     * default, it fails and names the last point that can be restored.
     *
     * @param most the maximum time between the last intact write and the requested point
     * @param warnings receives a message, on the calling thread, whenever a restore has stopped
     *     early
     */
    public Backup allowingLoss(Duration most, Consumer<String> warnings) {
        return new Backup(repository.allowingLoss(most, warnings), listener, line);
    }

    /**
     * Backs up the current state of a store. The backup is durable when this returns. The store may
     * be open in this process or another, and remains usable. Buffered writes are included once
     * they have been synced.
     *
     * <p>This reads the entire store. New files are verified and copied. Shared files are compared
     * with their copies in the repository, and corrupt or missing copies are rewritten, which also
     * repairs earlier backups of the current format. In an object store, copies are not downloaded,
     * so only missing ones are noticed. A failure leaves earlier backups unchanged, and the next
     * attempt resumes where this one stopped.
     *
     * @param store the store's directory
     * @throws IllegalArgumentException if there is no store, if the repository has backups of
     *     another store, or if the store is a copy that lacks writes which its original has backed
     *     up, or a copy of the files of a store that is still on this machine; see {@link
     *     #adopting}
     * @throws LogKVException.Corruption if the store is corrupt
     */
    public Created create(Path store) {
        return repository.create(store, listener);
    }

    /**
     * Enables point-in-time recovery: the store retains its log until the next backup, so that
     * every point in time between two backups can be restored. Otherwise the store releases log
     * once it is flushed, and only points in time close to a backup can be restored.
     *
     * <p>The store retains log for about seven days, and less if the disk is full. Each backup
     * releases the log that it has copied. After a {@linkplain Bucket#load bulk load}, the next
     * backup also creates an extra backup that ends just before the load. Points in time between
     * the load and the next backup may be missing. A restored or repaired store keeps this setting,
     * but retains its log only from its first backup on.
     *
     * @param store the store's directory; the store may be open
     * @param bytes the maximum amount of log to retain, or 0 to stop retaining it
     */
    public void keepLog(Path store, long bytes) {
        repository.keepLog(store, bytes);
    }

    /**
     * Backs up a store continuously, until a callback returns false. This creates a backup now and
     * after each interval, and in between copies new writes from the log about once a second. It
     * also enables log retention; see {@link #keepLog}.
     *
     * <p>Each backup grows until the next one begins, and restoring it by number restores its end.
     * To restore a state that was reported earlier, use that state's {@linkplain Created#sequence
     * sequence number}.
     *
     * <p>Log copying pauses during the first backup and any backup forced by a bulk load. It
     * catches up afterwards.
     *
     * @param store the store's directory; the store may be open
     * @param every the interval between backups
     * @param keep the number of scheduled backups to keep; see {@link #prune}
     * @param shouldContinue called on the calling thread after each step, with the newest backup;
     *     returns whether to continue. Interrupting the thread has no effect
     * @throws LogKVException for the same reasons as {@link #create}. Data that was already copied
     *     remains, and the store retains its log for the next attempt
     */
    public void follow(
            Path store, Duration every, int keep, Predicate<? super Created> shouldContinue) {
        repository.follow(store, every, keep, shouldContinue, listener);
    }

    /**
     * Starts a continuous backup with the {@linkplain ContinuousBackup.Policy#DEFAULT default
     * policy}.
     */
    public ContinuousBackup start(Path store) {
        return start(store, ContinuousBackup.Policy.DEFAULT);
    }

    /**
     * Starts to back up a store continuously, on a background thread. Unlike {@link #follow}, this
     * returns at once, retries after failures and prunes by age.
     *
     * <p>A restored store takes the repository over once the original's backup has been closed, or
     * silent for 90 seconds. It is refused if the original stays in use. An original that returns
     * later is backed up again. If both are written to, both report a dispute until one {@linkplain
     * #adopting adopts} the repository.
     *
     * @param store the store's directory; the store may be open
     * @throws IllegalArgumentException if there is no store
     */
    public ContinuousBackup start(Path store, ContinuousBackup.Policy policy) {
        return repository.start(store, policy);
    }

    /**
     * Returns whether no backup was ever completed here. Throws if that is unknown, as during an
     * outage.
     */
    public boolean isEmpty() {
        return repository.isEmpty();
    }

    /**
     * Restores the newest backup, unless the directory has a store or the repository {@link
     * #isEmpty}. An interrupted restore is repeated.
     *
     * @return empty if nothing was restored
     * @throws IllegalArgumentException if the repository is a directory that is missing or
     *     inaccessible, or has only the backups of shards
     */
    public Optional<Restored> restoreIfEmpty(Path target) {
        if (repository.hasStore(target)) {
            return Optional.empty();
        }
        if (!isEmpty()) {
            return Optional.of(restore(target));
        }
        repository.checkUnused();
        return Optional.empty();
    }

    /** Returns the backups and the restorable time spans. Reads only one small file per backup. */
    public Listing list() {
        return repository.list();
    }

    /**
     * Reads all files that the backups need and verifies their checksums. Modifies no backup.
     *
     * @throws IllegalArgumentException if there is no backup
     */
    public Verified verify() {
        return repository.verify(listener);
    }

    /**
     * Deletes all but the newest backups, and the files that only the deleted backups need. Backups
     * whose own backup file is corrupt and {@linkplain Entry#isExtra extra} backups do not count
     * towards {@code keep}; they are deleted once they are older than the kept ones. In a dispute,
     * this deletes only backups of the {@linkplain Entry#store copy} that was backed up last.
     *
     * <p>In a directory, this deletes nothing while a restore is running in any process; see {@link
     * Pruned#isDeferred}.
     *
     * @param keep the number of backups to keep, at least 1
     */
    public Pruned prune(int keep) {
        return repository.prune(keep);
    }

    /**
     * Restores the newest backup. If an object store becomes {@linkplain BackupStorage.Unavailable
     * unavailable} after this handle has reached it at least once, each request is retried for up
     * to 15 minutes.
     *
     * @param target a new or empty directory for the store. A failed restore leaves nothing in it,
     *     unless the object store has failed; the next attempt then reuses what was downloaded
     * @throws LogKVException.Corruption if a required file is corrupt
     * @throws IllegalArgumentException if there is no backup, or if copies of the store have
     *     diverged and no {@linkplain #inLine timeline} is chosen
     */
    public Restored restore(Path target) {
        return repository.restore(target, new RestorePoint.Newest(), line, listener);
    }

    /**
     * Restores a given backup like {@link #restore(Path)}, including everything that {@link
     * #follow} has appended to it.
     *
     * @param number the backup number
     */
    public Restored restore(Path target, long number) {
        return repository.restore(target, new RestorePoint.OfBackup(number), listener);
    }

    /**
     * Restores a store to a point in time: up to the last batch written at or before that time.
     * Entries that have expired since then are absent.
     *
     * @throws IllegalArgumentException if the backups do not cover the time, or if it is ambiguous
     *     because a clock was wrong or two timelines were active then; the message says what can be
     *     restored instead
     */
    public Restored restoreUntil(Path target, Instant time) {
        return repository.restore(
                target, new RestorePoint.AtTime(time.toEpochMilli()), line, listener);
    }

    /**
     * Restores a store like {@link #restoreUntil(Path, Instant)}, up to the last batch that ends at
     * or before a sequence number.
     *
     * @param sequence a sequence number, as returned by {@link Stats#sequence}
     */
    public Restored restoreUntil(Path target, long sequence) {
        return repository.restore(target, new RestorePoint.AtSequence(sequence), line, listener);
    }

    /**
     * The result of creating a backup.
     *
     * @param number the backup number, starting at 1
     * @param sequence the sequence number of its newest operation
     * @param time when that operation was written, or slightly later
     * @param newBytes the size of the data that was new to the repository, or corrupt there
     * @param sharedBytes the size of the data shared with earlier backups
     * @param duration how long the backup took
     */
    public record Created(
            long number,
            long sequence,
            Instant time,
            long newBytes,
            long sharedBytes,
            Duration duration) {}

    /**
     * The content of a repository.
     *
     * @param backups the backups, oldest first
     * @param spans the restorable time spans, newest first
     * @param damaged the backup files that cannot be read, with the reasons
     */
    public record Listing(List<Entry> backups, List<Span> spans, List<Problem> damaged) {

        public Listing {
            backups = List.copyOf(backups);
            spans = List.copyOf(spans);
            damaged = List.copyOf(damaged);
        }
    }

    /**
     * One backup in a {@link Listing}.
     *
     * @param number the backup number
     * @param line its timeline number, starting at 1; a restored store starts a new timeline.
     *     Pruning does not change this number, unless all backups of the timeline have format
     *     version 1
     * @param made when it was created, or last extended by {@link #follow}
     * @param sequence the sequence number of its newest operation
     * @param time when that operation was written, or slightly later
     * @param bytes the total size of the files that it needs, including shared ones
     * @param store 1, or while copies of the store have diverged, the number of its copy from 1
     * @param source the store's host and path, for display; empty if the backup does not record
     *     them
     * @param isExtra whether this backup was made between the requested ones, as after a bulk load,
     *     a gap in the log or a restart
     */
    public record Entry(
            long number,
            int line,
            Instant made,
            long sequence,
            Instant time,
            long bytes,
            int store,
            String source,
            boolean isExtra) {}

    /**
     * A gapless range of restorable points in time. The store can be restored to any batch in it.
     *
     * @param line the timeline number
     * @param firstSequence the sequence number of the newest operation at the start of the span
     * @param first the time at which the span starts
     * @param lastSequence the sequence number of the newest operation at the end of the span
     * @param last the time at which the span ends
     */
    public record Span(
            int line, long firstSequence, Instant first, long lastSequence, Instant last) {}

    /**
     * A corrupt or missing file in the repository.
     *
     * @param file the file name
     * @param offset the byte offset at which the corruption starts
     * @param problem a description of the problem
     * @param backups the numbers of the backups that need the file; empty if it only covers points
     *     in time between backups
     */
    public record Problem(String file, long offset, String problem, List<Long> backups) {

        public Problem {
            backups = List.copyOf(backups);
        }

        /**
         * Returns whether the file is encrypted with a key that was not given. It may then be
         * intact.
         */
        public boolean lacksKey() {
            return problem.startsWith(ObjectStore.MISSING_KEY);
        }
    }

    /**
     * The result of {@link #verify}.
     *
     * @param files the number of files read
     * @param bytes the number of bytes read
     * @param problems all corrupt or missing files
     * @param sound the numbers of the backups that can be restored
     */
    public record Verified(long files, long bytes, List<Problem> problems, List<Long> sound) {

        public Verified {
            problems = List.copyOf(problems);
            sound = List.copyOf(sound);
        }

        /** Returns whether no file is corrupt or missing. */
        public boolean isSound() {
            return problems.isEmpty();
        }
    }

    /**
     * The result of {@link #prune}.
     *
     * @param backups the number of backups deleted
     * @param bytes the disk space reclaimed
     * @param isDeferred whether backups were left for a later call because a restore is running
     */
    public record Pruned(int backups, long bytes, boolean isDeferred) {}

    /**
     * The result of a restore.
     *
     * @param store the directory of the restored store
     * @param backup the number of the restored backup; for a point in time, that of the newest
     *     backup whose history contains it
     * @param sequence the sequence number of the newest operation in the store
     * @param time when that operation was written, or slightly later
     * @param bytes the number of bytes copied
     * @param duration how long the restore took
     */
    public record Restored(
            Path store, long backup, long sequence, Instant time, long bytes, Duration duration) {}
}
