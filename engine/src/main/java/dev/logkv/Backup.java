package dev.logkv;

import dev.logkv.engine.backup.BackupRepository;
import dev.logkv.engine.backup.RestorePoint;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * A directory with backups of a store. The backups share their files, so each takes only the space
 * of what is new in it. A store can be restored as it was when a backup was made, and at most
 * moments between two of them.
 *
 * <pre>{@code
 * Backup backup = Backup.in(Path.of("backups"));
 * backup.create(Path.of("data"));                                     // the store may be open
 * backup.restore(Path.of("restored"));
 * backup.restoreUntil(Path.of("earlier"), Instant.now().minus(Duration.ofHours(1)));
 * }</pre>
 *
 * <p>Only one process at a time can add or delete backups; the others fail with {@link
 * LogKVException.Locked}. Safe for use by several threads.
 */
public final class Backup {

    private final BackupRepository repository;
    private final ProgressListener listener;
    private final int line;

    private Backup(BackupRepository repository, ProgressListener listener, int line) {
        this.repository = repository;
        this.listener = listener;
        this.line = line;
    }

    /**
     * Returns the backups in a directory. Nothing is read or created yet.
     *
     * @param directory that {@link #create} makes if it does not exist
     */
    public static Backup in(Path directory) {
        return new Backup(
                BackupRepository.real(directory), ProgressListener.NONE, BackupRepository.ANY_LINE);
    }

    /** Returns the same backups, with a listener that is told how far each call has come. */
    public Backup withProgress(ProgressListener told) {
        return new Backup(repository, told, line);
    }

    /**
     * Returns the same backups, of which {@code restoreUntil} looks at one line of history. A store
     * that was restored or repaired continues in a line of its own, so there can be several for one
     * moment. By default a time is looked up in the line that was in use then, and a sequence
     * number in the newest line that begins before it.
     *
     * @param wanted as {@link Entry#line} has it
     */
    public Backup inLine(int wanted) {
        if (wanted < 1) {
            throw new IllegalArgumentException("lines of history begin with 1, not " + wanted);
        }
        return new Backup(repository, listener, wanted);
    }

    /**
     * Returns the same backups, for a copy that replaces the store they were made of. {@link
     * #create} and {@link #follow} accept the copy although the original is still there, and {@link
     * #prune} counts all earlier backups as the copy's from then on. One backup made this way is
     * enough, unless the store is in a new place each time, like a file-system snapshot with the
     * date in its path.
     */
    public Backup adopting() {
        return new Backup(repository.adopting(), listener, line);
    }

    /**
     * Makes a backup of a store as it is now, durable when this returns. The store may be open, in
     * this process or in another one, and goes on meanwhile. Buffered writes belong to the backup
     * once they are synced.
     *
     * <p>The whole store is read. New files are checked and copied. Shared files are compared with
     * their copies in the directory, and copies that are corrupt or missing are written again,
     * which heals earlier backups too. If this fails, the earlier backups stay as they are, and
     * another attempt goes on where this one has stopped.
     *
     * @param store directory of the store
     * @throws IllegalArgumentException if there is no store, if the directory has backups of
     *     another one, or if the store is a copy whose original is backed up there and still
     *     exists; see {@link #adopting}. A restored copy is accepted if its original was not
     *     written since the restore
     * @throws LogKVException.Corruption if the store is damaged
     */
    public Created create(Path store) {
        return repository.create(store, listener);
    }

    /**
     * Has a store keep its log until the next backup, so that all moments between two backups can
     * be restored. Otherwise the store lets go of its log when that is in tables, and only moments
     * around a backup have all that they need.
     *
     * <p>The store keeps the log for seven days at most, and less if the device is full. Each
     * backup frees what it has copied. After a {@linkplain Bucket#load bulk load} it makes two: the
     * other one leads up to the load. Moments between the load and the backup may be missing. A
     * restored or repaired store keeps this setting.
     *
     * @param store directory of the store, which may be open
     * @param bytes how much the store keeps at most; 0 to keep nothing any more
     */
    public void keepLog(Path store, long bytes) {
        repository.keepLog(store, bytes);
    }

    /**
     * Makes a backup now and after each interval, and adds what is written to the store in between
     * about once a second. Has the store keep its log, see {@link #keepLog}. Returns when it is
     * told to.
     *
     * <p>Each backup grows until the next one begins, and restoring it by number gives its end. To
     * restore a state that was reported earlier, use its {@linkplain Created#sequence sequence
     * number}.
     *
     * <p>Copying the log pauses while a scheduled backup copies new files, and for the whole of the
     * first backup and of one that a bulk load forces. It catches up afterwards.
     *
     * @param store directory of the store, which may be open
     * @param every time from one backup to the next
     * @param keep how many scheduled backups stay, see {@link #prune}
     * @param goesOn called on this thread after each step, with the newest backup; returns whether
     *     to go on. To interrupt the thread has no effect
     * @throws LogKVException for the same reasons as {@link #create}. What was copied stays, and
     *     the store keeps its log for another attempt
     */
    public void follow(Path store, Duration every, int keep, Predicate<? super Created> goesOn) {
        repository.follow(store, every, keep, goesOn, listener);
    }

    /** Returns what the directory has. Reads only a small file for each backup. */
    public Listing list() {
        return repository.list();
    }

    /**
     * Reads all that the backups need, and compares it with its checksums. Changes no backup.
     *
     * @throws IllegalArgumentException if there is no backup
     */
    public Verified verify() {
        return repository.verify(listener);
    }

    /**
     * Deletes all but the newest backups, and what only the others needed. Backups whose own file
     * is damaged do not count, nor do {@linkplain Entry#isExtra extra} ones; they go when they are
     * older than those that stay. If the directory has backups of several {@linkplain Entry#store
     * copies of a store}, each keeps this many.
     *
     * <p>Deletes nothing while a restore is running in any process; see {@link Pruned#isDeferred}.
     *
     * @param keep how many stay, at least 1
     */
    public Pruned prune(int keep) {
        return repository.prune(keep);
    }

    /**
     * Restores the newest backup.
     *
     * @param target directory for the store, new or empty. If this fails, nothing is left there
     * @throws LogKVException.Corruption if something that is needed is damaged
     * @throws IllegalArgumentException if there is none, or it is of a copy whose original has
     *     backups here too; see {@link #adopting}. A restored store is no copy unless its original
     *     is known to have been in use since
     */
    public Restored restore(Path target) {
        return repository.restore(target, new RestorePoint.Newest(), listener);
    }

    /**
     * Restores one backup, as {@link #restore(Path)} does, with all that {@link #follow} has added
     * to it.
     *
     * @param number of the backup
     */
    public Restored restore(Path target, long number) {
        return repository.restore(target, new RestorePoint.OfBackup(number), listener);
    }

    /**
     * Restores a store as it was at a moment: up to the last batch with that time or an earlier
     * one. Entries that have expired since are absent.
     *
     * @throws IllegalArgumentException if the backups do not have this moment, or if it is
     *     ambiguous because a clock was wrong or two lines of history were in use then; the message
     *     says what can be restored instead
     */
    public Restored restoreUntil(Path target, Instant time) {
        return repository.restore(
                target, new RestorePoint.AtTime(time.toEpochMilli()), line, listener);
    }

    /**
     * Restores a store up to the last batch that has no operation after a sequence number, as
     * {@link #restoreUntil(Path, Instant)} does.
     *
     * @param sequence as {@link Stats#sequence} returns it
     */
    public Restored restoreUntil(Path target, long sequence) {
        return repository.restore(target, new RestorePoint.AtSequence(sequence), line, listener);
    }

    /**
     * A backup that was made.
     *
     * @param number of the backup, from 1 on
     * @param sequence sequence number of the newest operation in it
     * @param time when that was written, or a little later
     * @param newBytes how much the directory did not have before, or had corrupt
     * @param sharedBytes how much it had from earlier backups
     * @param duration how long it took
     */
    public record Created(
            long number,
            long sequence,
            Instant time,
            long newBytes,
            long sharedBytes,
            Duration duration) {}

    /**
     * What a directory has.
     *
     * @param backups the oldest first
     * @param spans all moments that can be restored, the newest first
     * @param damaged names of files of backups that cannot be read, with what is wrong
     */
    public record Listing(List<Entry> backups, List<Span> spans, List<Problem> damaged) {

        public Listing {
            backups = List.copyOf(backups);
            spans = List.copyOf(spans);
            damaged = List.copyOf(damaged);
        }
    }

    /**
     * One backup.
     *
     * @param number of the backup
     * @param line which line of history it belongs to, from 1 on: a restored store begins another.
     *     A prune does not change it, unless all backups of the line have format version 1
     * @param made when it was made, or last extended by {@link #follow}
     * @param sequence sequence number of the newest operation in it
     * @param time when that was written, or a little later
     * @param bytes length of the files that it needs, shared or not
     * @param store which copy of the store it was made of, from 1 on. A store stays the same when
     *     it is renamed, or restored or repaired in its place
     * @param source host and path of the store, for display; empty if the backup does not record
     *     them
     * @param isExtra whether a bulk load or a gap in the log forced it between the requested
     *     backups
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
            boolean isExtra) {

        /** A requested backup of the only store, whose source is unknown. */
        public Entry(long number, int line, Instant made, long sequence, Instant time, long bytes) {
            this(number, line, made, sequence, time, bytes, 1, "", false);
        }
    }

    /**
     * Moments without a gap. The store can be restored to each batch between the first and the last
     * one.
     *
     * @param line which line of history
     * @param firstSequence sequence number of the newest operation at the first moment
     * @param first time of the first moment
     * @param lastSequence sequence number of the newest operation at the last moment
     * @param last time of the last moment
     */
    public record Span(
            int line, long firstSequence, Instant first, long lastSequence, Instant last) {}

    /**
     * A file that is damaged or missing.
     *
     * @param file name of the file
     * @param offset where the damage begins, in bytes
     * @param problem what is wrong
     * @param backups numbers of the backups that need the file; none if it only has moments between
     *     backups
     */
    public record Problem(String file, long offset, String problem, List<Long> backups) {

        public Problem {
            backups = List.copyOf(backups);
        }
    }

    /**
     * What {@link #verify} has found.
     *
     * @param files how many files were read
     * @param bytes how much was read
     * @param problems all that is damaged or missing
     * @param sound numbers of the backups that can be restored
     */
    public record Verified(long files, long bytes, List<Problem> problems, List<Long> sound) {

        public Verified {
            problems = List.copyOf(problems);
            sound = List.copyOf(sound);
        }

        /** Returns whether nothing is damaged or missing. */
        public boolean isSound() {
            return problems.isEmpty();
        }
    }

    /**
     * What {@link #prune} has deleted.
     *
     * @param backups how many backups
     * @param bytes how much space is free again
     * @param isDeferred whether backups were left for a later call, because a restore is running
     */
    public record Pruned(int backups, long bytes, boolean isDeferred) {

        /** The result of a prune that was not deferred. */
        public Pruned(int backups, long bytes) {
            this(backups, bytes, false);
        }
    }

    /**
     * A store that was restored.
     *
     * @param store its directory
     * @param backup number of the backup that leads to the moment
     * @param sequence sequence number of the newest operation in the store
     * @param time when that was written, or a little later
     * @param bytes how much was copied
     * @param duration how long it took
     */
    public record Restored(
            Path store, long backup, long sequence, Instant time, long bytes, Duration duration) {}
}
