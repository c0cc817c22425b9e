package dev.logkv.engine.backup.writer;

import static java.util.Objects.requireNonNull;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Ownership;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.store.checkpoint.StoredState.LogPart;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes one incremental backup. Its {@link #job} copies the files that the repository lacks, and
 * {@link #commit} then adds its metadata. The previous backup may be extended meanwhile. A failure
 * before the commit leaves earlier backups unaffected. Engine threads only, with the repository
 * locked.
 */
public final class BackupWriter implements AutoCloseable {

    private static final String GAP =
            "the backup is complete, but some points in time before it cannot be restored: ";

    private final Repository repository;
    private final StoredState state;
    private final Request request;
    private final Ownership.Accepted accepted;

    private final Intake intake;
    private final Job job;
    private final List<String> warnings = new ArrayList<>();

    /** The sizes of the store's tables and value segments, by name. */
    private final Map<String, Long> sizes;

    // The files that need no comparison, and the files that are done, by their names in the store.
    private final Map<String, StoredFile> unchanged = new HashMap<>();
    private final Map<String, StoredFile> taken = new HashMap<>();

    private final List<StoredPart> parts = new ArrayList<>();
    private final long beganNanos = System.nanoTime();
    private boolean hasBegunToJoin;

    /**
     * What kind of backup to make.
     *
     * @param isExtra see {@link StoredBackup#isExtra}
     * @param caughtUpMillis see {@link Ownership#accept}
     * @param lists whether to list the repository's objects first
     * @param joins whether to copy the flushed log that leads from earlier backups to this one
     */
    public record Request(
            long nowMillis,
            boolean isExtra,
            OptionalLong caughtUpMillis,
            boolean lists,
            boolean joins) {}

    /**
     * The result of a backup.
     *
     * @param newBytes the bytes added to the repository or rewritten
     * @param sharedBytes the bytes shared with earlier backups
     */
    public record Written(StoredBackup backup, long newBytes, long sharedBytes, Duration took) {
        /** Returns the result after more of the log was copied. */
        public Written extended(StoredBackup longer, long bytes) {
            return new Written(longer, newBytes + bytes, sharedBytes, took);
        }

        public Backup.Created created(Duration duration) {
            Instant last = Instant.ofEpochMilli(backup.lastMillis());
            return new Backup.Created(
                    backup.number(), backup.sequence(), last, newBytes, sharedBytes, duration);
        }
    }

    private BackupWriter(
            Repository repository, StoredState state, Request request, ProgressListener listener)
            throws IOException {

        this.repository = repository;
        this.state = state;
        this.request = request;
        accepted = repository.writer().accept(repository, state, request.caughtUpMillis);
        if (request.joins) {
            addBeforeLoad();
        } else {
            warnings.add(GAP + "the repository has no room for their log");
        }

        sizes = Source.sizes(state.version());
        long bytes =
                sizes.values().stream().mapToLong(Long::longValue).sum()
                        + state.log().stream().mapToLong(LogPart::usedBytes).sum();

        intake = new Intake(repository, state.storeId(), state::newArena);
        job = new Job(repository.objects(), new ProgressCounter(listener, bytes));
    }

    /**
     * Claims the repository, and makes a whole backup.
     *
     * @throws IllegalArgumentException if the store is not accepted
     */
    public static Written backUp(Repository repository, Head.Claim claim, ProgressListener listener)
            throws IOException {
        repository.claim(claim);
        if (repository.isSlowToList()) {
            repository.objects().refresh(); // no later backup would upload missing objects again
        }
        var request =
                new Request(repository.source().millis(), false, OptionalLong.empty(), false, true);
        try (BackupWriter writer = begin(repository, request, listener)) {
            while (!writer.job.isDone()) {
                writer.job.advance();
                repository.beatIfDue(0);
            }
            return writer.commit();
        }
    }

    /**
     * Captures the current state of a store, and plans its backup.
     *
     * @throws IllegalArgumentException if the store is not accepted
     */
    public static BackupWriter begin(
            Repository repository, Request request, ProgressListener listener) throws IOException {
        Source source = repository.source();
        StoredState state =
                StoredState.open(source.places().fileSystem(), source.path(), request.nowMillis);
        try {
            var writer = new BackupWriter(repository, state, request, listener);
            writer.plan();
            return writer;
        } catch (Throwable failure) {
            Cleanup.after(failure, state::close);
            throw failure;
        }
    }

    /**
     * Cleans up after a failed backup, whose writer is closed. The files that it has copied are
     * kept for the next attempt, unless the disk is full: the store or other programs may need the
     * space.
     */
    public static void cleanUp(Repository repository, Throwable failure) {
        if (repository.objects().isLocal() && ObjectStore.isFull(failure)) {
            Cleanup.after(failure, () -> Sweep.unneeded(repository));
        }
    }

    public Job job() {
        return job;
    }

    /** Returns whether the backup has begun to copy the log that {@link Request#joins} it. */
    public boolean hasBegunToJoin() {
        return hasBegunToJoin;
    }

    /** Lets the backup share some of the files that it has not begun, without reading them. */
    public void share(List<StoredFile> files) {
        files.forEach(file -> unchanged.put(RepositoryFiles.storeName(file.name()), file));
    }

    /** Shares the {@link UnchangedFiles} of the backup whose log the store continues. */
    public void shareUnchanged() throws IOException {
        StoredBackup previous = accepted.previous();
        if (previous != null) {
            share(UnchangedFiles.of(previous, state.version(), repository.objects()));
        }
    }

    /** Commits the backup, once its job is done. */
    public Written commit() throws IOException {
        assert job.isDone();
        List<StoredFile> files =
                sizes.keySet().stream().map(name -> requireNonNull(taken.get(name))).toList();
        var backup =
                new StoredBackup(
                        repository.contents().nextNumber(),
                        state.storeId(),
                        state.hashSeed(),
                        request.nowMillis,
                        repository.source().hold().bytes(),
                        state.version(),
                        files,
                        parts,
                        accepted.lineage(),
                        request.isExtra,
                        state.feeds());
        state.checkNotRecycled();

        backup = caughtUp(backup, repository.kept());
        repository.commit(backup);
        repository.objects().warnings.addAll(warnings);
        // The new bytes include log segments that were copied and then left out of the backup.
        long shared = Math.max(0, backup.namedBytes() - job.progress.newBytes());
        return new Written(
                backup,
                job.progress.newBytes(),
                shared,
                Duration.ofNanos(System.nanoTime() - beganNanos));
    }

    @Override
    public void close() throws IOException {
        try (state) {
            job.close();
        }
    }

    /**
     * Returns the new backup, extended by the log records that were appended to the previous backup
     * while the new one was being written. Otherwise the newest backup would lack writes that were
     * already backed up.
     */
    private static StoredBackup caughtUp(StoredBackup backup, List<StoredBackup> earlier) {
        StoredBackup previous = earlier.isEmpty() ? backup : earlier.getLast();
        if (!previous.timeline().equals(backup.timeline())
                || previous.sequence() <= backup.sequence()) {
            return backup;
        }
        List<StoredPart> parts = new ArrayList<>(backup.parts());
        LogAnchor last = parts.removeLast().begin();
        List<StoredPart> gained =
                previous.parts().stream().dropWhile(part -> !part.begin().equals(last)).toList();
        parts.addAll(gained);
        return gained.isEmpty()
                ? backup
                : backup.with(parts, previous.madeMillis(), backup.feeds());
    }

    /**
     * Writes an extra backup that keeps the points in time between the last backup and a bulk load
     * restorable, if the store has retained their log. The log cannot be replayed across a load, so
     * this backup does not cover them, yet they are what a user needs to undo the load. The extra
     * backup has the tables of the last one, and the log up to the load.
     */
    private void addBeforeLoad() throws IOException {
        StoredBackup previous = accepted.previous();
        List<LogPart> log = state.kept().isEmpty() ? state.log() : state.kept();
        LogAnchor begin = LogAnchor.at(log.getFirst().header());
        if (previous == null
                || !begin.isAfterLoad()
                || begin.number() <= previous.end().segment()) {
            return;
        }
        StoredBackup extra =
                previous.asExtra(repository.contents().nextNumber(), accepted.lineage());
        try (LogTail tail = LogTail.open(repository, extra)) {
            if (tail != null) {
                tail.copyToLoad(request.nowMillis);
            }
        } catch (LogKVException.Corruption cause) {
            warnOfGap(cause);
        } catch (LogGap missed) {
            // The backup of the current state is complete without a log that the store has deleted.
        } catch (IOException e) {
            if (!FileFailure.isMissing(e)) {
                throw e;
            }
            warnings.add(GAP + e.getMessage());
        }
    }

    private void plan() throws IOException {
        if (request.lists) {
            job.add(repository.objects().listing());
        }
        sizes.forEach((name, bytes) -> job.add(_ -> take(name, bytes)));
        // A part of the log may be one of these segments, so wait until they are stored.
        job.add(Job.afterRequests(ignored -> null));
        // Flushed segments that continue no backup are redundant with the tables.
        List<StoredBackup> earlier = request.joins ? repository.contents().backups() : List.of();
        state.kept().stream()
                .dropWhile(part -> !joins(LogAnchor.at(part.header()), earlier))
                .forEach(part -> job.add(_ -> join(part)));
        for (LogPart part : state.log()) {
            job.add(_ -> intake.take(job, part, parts::add));
        }
    }

    private Job.@Nullable Task take(String name, long bytes) throws IOException {
        StoredFile same = unchanged.get(name);
        if (same != null && repository.objects().hasAll(same)) {
            taken.put(name, same);
            job.progress.add(bytes);
            return null;
        }
        return intake.take(job, state.file(name), file -> taken.put(name, file));
    }

    /**
     * Copies a flushed segment, which is needed only for points in time between two backups.
     * Corruption in it just leaves a gap: the store does not need the segment, and a power failure
     * may lose its tail if no hold covered it.
     */
    private Job.@Nullable Task join(LogPart part) throws IOException {
        hasBegunToJoin = true;
        try {
            return intake.takeUnread(job, part, parts::add);
        } catch (LogKVException.Corruption damaged) {
            warnOfGap(damaged);
            job.deliver(parts, List::clear);
            return null;
        }
    }

    private void warnOfGap(LogKVException.Corruption cause) {
        warnings.add(GAP + cause.getMessage());
    }

    private boolean joins(LogAnchor begin, List<StoredBackup> backups) {
        return backups.stream()
                .filter(backup -> backup.storeId().equals(state.storeId()))
                .anyMatch(backup ->
                        backup.version().log().equals(begin)
                                || backup.parts().stream().anyMatch(part -> part.meets(begin)));
    }
}
