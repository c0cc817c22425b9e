package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Ownership;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.RepositoryPaths;
import dev.logkv.engine.backup.repository.Transfers;
import dev.logkv.engine.backup.repository.Transfers.Sink;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.store.checkpoint.StoredState.LogPart;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    private final RepositoryPaths places;
    private final Path store;
    private final Repository repository;
    private final StoredState state;
    private final Request request;
    private final Ownership.Accepted accepted;
    private final RepositoryListing contents;
    private final ProgressCounter progress;
    private final LogIntake logs;
    private final Job job;
    private final List<String> warnings = new ArrayList<>();

    /** The names of the tables and value segments in the store, in the version's order. */
    private final List<String> names = new ArrayList<>();

    // The files that need no comparison, and the files that are done, by their names in the store.
    private final Map<String, StoredFile> unchanged = new HashMap<>();
    private final Map<String, StoredFile> taken = new HashMap<>();

    private final List<StoredPart> parts = new ArrayList<>();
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
     */
    public record Written(StoredBackup backup, long newBytes) {

        /**
         * Returns the number of bytes shared with earlier backups. The result is clamped to 0,
         * because {@code newBytes} includes log segments that were copied and then left out of the
         * backup.
         */
        public long sharedBytes() {
            return Math.max(0, backup.namedBytes() - newBytes);
        }
    }

    private BackupWriter(
            RepositoryPaths places,
            Path store,
            Repository repository,
            StoredState state,
            Request request,
            ProgressListener listener)
            throws IOException {
        this.places = places;
        this.store = store;
        this.repository = repository;
        this.state = state;
        this.request = request;
        accepted = repository.writer().accept(repository, state, request.caughtUpMillis);
        if (request.joins) {
            BeforeLoad.add(
                    places.fileSystem(),
                    store,
                    state,
                    repository,
                    accepted,
                    request.nowMillis,
                    this::warnOfGap);
        } else {
            warnings.add(GAP + "the repository has no room for their log");
        }
        contents = repository.contents();
        progress = new ProgressCounter(listener, bytes(state));
        logs = new LogIntake(repository, state.storeId(), state::newArena, progress);
        job = new Job(repository.objects(), progress);
    }

    /**
     * Makes a whole backup.
     *
     * @throws IllegalArgumentException if the store is not accepted
     */
    public static Written backUp(
            RepositoryPaths places,
            Path store,
            Repository repository,
            Request request,
            ProgressListener listener)
            throws IOException {
        try (BackupWriter writer = begin(places, store, repository, request, listener)) {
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
            RepositoryPaths places,
            Path store,
            Repository repository,
            Request request,
            ProgressListener listener)
            throws IOException {
        StoredState state = StoredState.open(places.fileSystem(), store, request.nowMillis);
        try {
            var writer = new BackupWriter(places, store, repository, state, request, listener);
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
    public void share(UnchangedFiles files) throws IOException {
        for (StoredFile file : files.find(state, accepted.previous())) {
            unchanged.put(RepositoryFiles.storeName(file.name()), file);
        }
    }

    /** Commits the backup, once its job is done. */
    public Written commit() throws IOException {
        assert job.isDone();
        var backup =
                new StoredBackup(
                        repository.contents().nextNumber(),
                        state.storeId(),
                        state.hashSeed(),
                        request.nowMillis,
                        places.hold(store).bytes(),
                        state.version(),
                        names.stream().map(taken::get).map(Objects::requireNonNull).toList(),
                        parts,
                        accepted.lineage(),
                        request.isExtra,
                        places.feeds(store));
        state.checkNotRecycled();

        backup = caughtUp(backup, repository.kept());
        repository.commit(backup);
        repository.objects().warnings.addAll(warnings);
        return new Written(backup, progress.newBytes());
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

    /** Returns the approximate number of bytes that a backup reads from the store. */
    private static long bytes(StoredState state) {
        long bytes = 0;
        for (Run run : state.version().runs()) {
            for (TableMeta table : run.tables()) {
                bytes += table.properties().fileBytes();
            }
        }
        for (SegmentMeta segment : state.version().segments()) {
            bytes += segment.fileBytes();
        }
        for (LogPart part : state.log()) {
            bytes += part.usedBytes();
        }
        return bytes;
    }

    private void plan() {
        if (request.lists) {
            job.add(repository.objects().listing());
        }
        var files = new FileIntake(repository, state, progress);
        for (Run run : state.version().runs()) {
            for (TableMeta table : run.tables()) {
                planFile(
                        TableFiles.name(table.number()),
                        table.properties().fileBytes(),
                        (ignored, file, sink) -> files.table(file, table.number(), sink));
            }
        }
        for (SegmentMeta segment : state.version().segments()) {
            planFile(
                    SegmentFiles.name(segment.id()),
                    segment.fileBytes(),
                    (transfers, file, sink) ->
                            SegmentId.isOfLog(segment.id())
                                    ? logs.takeSealed(transfers, file, segment.id(), sink)
                                    : files.values(file, segment.id(), sink));
        }
        // A part of the log may be one of these segments, so wait until they are stored.
        job.add(Job.afterRequests(ignored -> null));
        for (LogPart part : joining(request.joins ? state.kept() : List.of())) {
            job.add(transfers -> join(transfers, part));
        }
        for (LogPart part : state.log()) {
            job.add(transfers -> logs.take(transfers, part, parts::add));
        }
    }

    /** Starts to copy one kind of file. */
    private interface Intake {
        Job.@Nullable Task take(Transfers transfers, StoreFile file, Sink<StoredFile> sink)
                throws IOException;
    }

    private void planFile(String name, long bytes, Intake intake) {
        names.add(name);
        job.add(transfers -> {
            StoredFile same = unchanged.get(name);
            if (same == null || !repository.objects().hasAll(same)) {
                return intake.take(transfers, state.file(name), file -> taken.put(name, file));
            }
            taken.put(name, same);
            progress.add(bytes);
            return null;
        });
    }

    /**
     * Copies a flushed segment, which is needed only for points in time between two backups.
     * Corruption in it just leaves a gap: the store does not need the segment, and a power failure
     * may lose its tail if no hold covered it.
     */
    private Job.@Nullable Task join(Transfers transfers, LogPart part) throws IOException {
        hasBegunToJoin = true;
        try {
            return logs.takeUnread(transfers, part, parts::add);
        } catch (LogKVException.Corruption damaged) {
            warnOfGap(damaged);
            transfers.deliver(parts, List::clear);
            return null;
        }
    }

    private void warnOfGap(LogKVException.Corruption cause) {
        warnings.add(GAP + cause.getMessage());
    }

    /**
     * Returns the flushed segments that connect this backup to earlier ones. The others are
     * redundant with the tables.
     */
    private List<LogPart> joining(List<LogPart> kept) {
        int first = 0;
        while (first < kept.size() && !joins(LogAnchor.at(kept.get(first).header()))) {
            first++;
        }
        return kept.subList(first, kept.size());
    }

    private boolean joins(LogAnchor begin) {
        return contents.backups().stream()
                .filter(backup -> backup.storeId().equals(state.storeId()))
                .anyMatch(backup ->
                        backup.version().log().equals(begin)
                                || backup.parts().stream().anyMatch(part -> joins(begin, part)));
    }

    private static boolean joins(LogAnchor begin, StoredPart part) {
        return part.begin().equals(begin)
                || (begin.previousNumber() == part.number()
                        && begin.previousBytes() == part.file().bytes()
                        && begin.previousChecksum() == part.lastChecksum());
    }
}
