package dev.logkv.engine.backup.writer;

import static dev.logkv.engine.backup.repository.HeadChain.HEARTBEAT_MILLIS;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Source;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.log.tailing.BatchReader;
import dev.logkv.engine.store.checkpoint.StoredState.LogPart;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Tails a store's log and appends the new records to an existing backup, whose tables stay the
 * same. A <i>log copy</i> commits after each <i>increment</i>, which takes a few seconds of the
 * link. Engine threads only, with the repository locked; not thread-safe.
 */
public final class LogTail implements AutoCloseable {

    /** The distance in bytes from a record's checksum to its operations. */
    private static final int CHECKSUM_BEFORE = 20;

    /**
     * The idle time before a bulk load, in milliseconds, above which {@link #copyToLoad} commits
     * the backup even without new records. That commit makes the idle period restorable.
     */
    private static final long IDLE_MILLIS = 60_000;

    /** A clock that is behind a recorded time by more than this has been set back. */
    private static final long STEP_MILLIS = 2_000;

    /**
     * A copy of the log up to its end.
     *
     * @param isLast whether to sync and copy the records that are not durable yet too
     * @param recordsTime whether to commit the current time as restorable even if no {@linkplain
     *     #heartbeatMillis heartbeat} is due
     * @param isBeat whether to commit even if nothing has changed, to show that the writer is alive
     */
    public record LogCopy(boolean isLast, boolean recordsTime, boolean isBeat) {}

    /**
     * The batches that are read and not yet committed.
     *
     * @param parts the backup's log with these batches, once the job is done
     * @param knownMillis the time up to which that log has all writes
     */
    private record Increment(Job job, List<StoredPart> parts, long knownMillis, boolean isForced) {}

    private final Repository repository;

    private final Directory store;
    private final LogFiles log;
    private final Intake intake;
    private final BatchReader batches;
    private final ProgressCounter progress = ProgressCounter.none();
    private StoredBackup backup;
    private @Nullable LogCopy logCopy;
    private @Nullable Increment increment;

    /** Whether the last increment has ended because of its size. */
    private boolean isCut;

    /**
     * The newest segment when the log copy's first increment was cut, or 0. The log copy ends after
     * that segment, even if the writer is faster than the link.
     */
    private long lastSegment;

    /** The segments that the increment is reading. */
    private final Set<StoreFile> files = new HashSet<>();

    /**
     * The time up to which the backup has all writes. The repository may record an earlier time.
     */
    private long completeMillis;

    // The checksum and the timestamp of the last batch read.
    private int lastChecksum;
    private long lastMillis;

    /**
     * How far the clock was ahead of the scheduler's when the last batch was read, or at the first
     * log copy.
     */
    private @Nullable Long offsetMillis;

    /** Whether a batch has been read since this object was opened. */
    private boolean hasRead;

    /** Whether the first batch is dated before the time that the backup had reached without it. */
    private boolean isBackdated;

    /**
     * Opens the log at the end of a backup.
     *
     * @param store opened for reading, with the shared readers' lock; closed with this object
     * @throws LogGap if the store no longer has the log from the end of the backup
     */
    private LogTail(Repository repository, Directory store, StoredBackup backup)
            throws IOException {
        this.repository = repository;

        this.store = store;
        this.backup = backup;
        this.log = LogFiles.of(store);
        this.intake = new Intake(repository, backup.storeId(), store::newArena);
        this.batches = BatchReader.open(log, backup.storeId(), backup.end());
        this.lastChecksum = backup.parts().getLast().lastChecksum();
        this.lastMillis = backup.lastMillis();
        try {
            // Fingerprint the log, so that later refreshes detect if it is overwritten in place.
            batches.stamp();
        } catch (Throwable failure) {
            Cleanup.after(failure, batches::close);
            throw failure;
        }
    }

    /**
     * Opens a store's log for tailing, from the position at which the backup's copy of the log
     * ends.
     *
     * @return null if the store no longer has the log from that position
     */
    public static @Nullable LogTail open(Repository repository, StoredBackup backup)
            throws IOException {
        Directory source = repository.source().open();
        try {
            source.share();
            return new LogTail(repository, source, backup);
        } catch (LogGap missed) {
            source.close();
            return null;
        } catch (Throwable failure) {
            Cleanup.after(failure, source::close);
            throw failure;
        }
    }

    /** Begins a log copy, which {@link #advance} then runs. */
    public void begin(LogCopy next) {
        assert logCopy == null;
        logCopy = next;
        lastSegment = 0;
    }

    /** Returns the running log copy, or null. */
    public @Nullable LogCopy logCopy() {
        return logCopy;
    }

    /**
     * Runs one step of the log copy, and returns whether it has ended an increment.
     *
     * @throws LogGap if the store has not retained all records since the end of the backup
     */
    public boolean advance(long nowMillis) throws IOException {
        LogCopy present = Objects.requireNonNull(logCopy);
        if (increment == null) {
            checkPath();
            boolean isLonger = readOn(nowMillis, present.isLast);
            if (!isLonger && batches.isBeforeLoad()) {
                logCopy = null;
                return false;
            }
            long reachedMillis = Math.max(completeMillis, backup.madeMillis());
            long offset = nowMillis - repository.objects().scheduler().millis();
            // A clock that returns from a jump, during which nothing was written, repeats no time.
            boolean hasReturned =
                    offsetMillis != null && Math.abs(offset - offsetMillis) <= STEP_MILLIS;
            if (isBackdated || (nowMillis < reachedMillis - STEP_MILLIS && !hasReturned)) {
                endBackupAt(reachedMillis);
            }
            offsetMillis = isLonger || offsetMillis == null ? offset : offsetMillis;
            boolean isBeatDue =
                    Math.abs(nowMillis - backup.madeMillis()) >= heartbeatMillis(nowMillis);
            increment = plan(isLonger, nowMillis, present.recordsTime || isBeatDue);
        }
        if (!increment.job.isDone()) {
            increment.job.advance();
            return false;
        }
        commit(increment);
        if (!isCut || batches.position().segment() > lastSegment) {
            logCopy = null;
        }
        return true;
    }

    /**
     * Continues in an extra backup after the clock was set back. The current backup keeps the
     * latest time that was seen, from which a restore learns that the times before it are
     * ambiguous.
     */
    private void endBackupAt(long reachedMillis) throws IOException {
        isBackdated = false;
        if (repository.contents().has(backup.number())) {
            if (reachedMillis > backup.madeMillis()) {
                repository.commit(backup.with(backup.parts(), reachedMillis, backup.feeds()));
            }
            backup = backup.asExtra(repository.contents().nextNumber(), backup.lineage());
        }
    }

    /** Returns whether a bulk load comes next, which requires a new backup. */
    public boolean isBeforeLoad() {
        return batches.isBeforeLoad();
    }

    /** Returns the backup as of the last increment. */
    public StoredBackup backup() {
        return backup;
    }

    /** Continues with another form of the backup, from which a prune has removed leading parts. */
    public void rebase(StoredBackup pruned) {
        assert logCopy == null && pruned.number() == backup.number();
        assert pruned.end().equals(backup.end());
        backup = pruned;
    }

    /**
     * Returns the interval between heartbeats, the commits that advance an idle store's latest
     * restorable time. An object store charges per request, so it gets the maximum interval. A
     * commit to a directory only wears the disk, so there the interval starts short and grows with
     * the idle time. A point in time shortly after a write thus soon becomes restorable.
     */
    private long heartbeatMillis(long nowMillis) {
        return repository.objects().isLocal()
                ? Math.min((nowMillis - lastMillis) / 2, HEARTBEAT_MILLIS)
                : HEARTBEAT_MILLIS;
    }

    /**
     * Copies the records up to the next bulk load, if there is one.
     *
     * @throws LogGap if the store has not retained all of them
     */
    void copyToLoad(long nowMillis) throws IOException {
        boolean isLonger = false;
        do {
            isLonger |= readOn(nowMillis, false);
        } while (isCut);
        if (batches.isBeforeLoad()
                && (isLonger || batches.loadedMillis() - backup.madeMillis() > IDLE_MILLIS)) {
            increment = plan(isLonger, nowMillis, true);
            increment.job.finish();
            commit(increment);
        }
    }

    /** Returns the time up to which the backup contains all writes, as of the last increment. */
    public long completeMillis() {
        return completeMillis;
    }

    /**
     * Returns whether a flush or a compaction has changed the store's tables since the backup
     * copied them.
     */
    public boolean hasOtherTables() throws IOException {
        return !LiveManifest.read(store, StoredManifest::version).equals(backup.version());
    }

    /** Returns whether the path still contains the store being tailed. */
    public boolean isSameStore() {
        try {
            refresh();
            checkNotReplaced();
            checkPath();
            return true;
        } catch (IOException | LogKVException.Corruption | LogKVException.Io replaced) {
            return false;
        }
    }

    /**
     * Throws if the path no longer leads to the store's directory, as after a link was switched.
     */
    private void checkPath() throws IOException {
        Source source = repository.source();
        if (!source.places().fileSystem().realPath(store.path()).equals(source.realPath())) {
            throw new IOException(source.path() + " now refers to another directory");
        }
    }

    /**
     * Reads an increment of the batches that are durable by now; returns whether there were any.
     */
    private boolean readOn(long nowMillis, boolean isLast) throws IOException {
        refresh();
        long before = batches.position().nextSequence();
        long bytesLeft = read(repository.objects().pace().incrementBytes());
        // Look for batches to sync only at the end, because that search reads all of a backlog.
        if (!isCut) {
            if (isLast) {
                batches.syncTail();
            } else {
                batches.syncAbandonedTail(store, nowMillis);
            }
            read(bytesLeft);
        }
        if (isCut && lastSegment == 0) {
            lastSegment = log.numbers().stream().max(Long::compare).orElse(0L);
        }
        return batches.position().nextSequence() > before;
    }

    /** Reads durable batches up to about the given size, and returns what is left of it. */
    private long read(long bytesMax) throws IOException {
        long bytesLeft = bytesMax;
        for (isCut = false; !isCut && batches.next(); ) {
            lastChecksum =
                    batches.bytes().get(Layouts.U32, batches.operationsFrom() - CHECKSUM_BEFORE);
            if (!hasRead) {
                // A replica's own records repeat the last timestamp.
                isBackdated =
                        batches.timeMillis() != lastMillis
                                && batches.timeMillis() < backup.madeMillis() - STEP_MILLIS;
                hasRead = true;
            }
            lastMillis = batches.timeMillis();
            bytesLeft -=
                    batches.operationsTo() - batches.operationsFrom() + RecordFormat.HEADER_BYTES;
            isCut = bytesLeft <= 0 && !isWithinLeftovers();
        }
        return bytesLeft;
    }

    /**
     * Returns whether an interrupted upload has stored bytes after the last batch read. An
     * increment that ended here would cut the file differently, and could not use them.
     */
    private boolean isWithinLeftovers() throws IOException {
        LogPosition end = batches.position();
        Map.Entry<Long, Long> last =
                repository.leftovers(SegmentFiles.name(end.segment())).lastEntry();
        return last != null && end.offset() < last.getKey() + last.getValue();
    }

    private void refresh() throws IOException {
        if (batches.refresh()) {
            checkNotReplaced();
        }
    }

    /**
     * Plans the upload of the batches that were just read.
     *
     * @param recordsTime whether to record the time even if the log has not grown, because a
     *     restore to that time needs it
     */
    private Increment plan(boolean isLonger, long nowMillis, boolean recordsTime)
            throws IOException {
        // The backup lacks any batch that is written but not yet durable, so it is complete only
        // until just before the timestamp of the first such batch. That cannot move the end back: a
        // replica's own records repeat an old timestamp.
        long reachedMillis = Math.max(completeMillis, backup.madeMillis());
        long knownMillis = Math.min(nowMillis, Math.max(reachedMillis, batches.nextMillis() - 1));
        var job = new Job(repository.objects(), progress);
        List<StoredPart> parts = new ArrayList<>(backup.parts());
        if (isLonger) {
            long end = batches.position().segment();
            LongStream.rangeClosed(parts.removeLast().number(), end)
                    .forEach(number -> job.add(_ -> take(job, number, parts)));
        }
        boolean isForced = isLonger || (recordsTime && knownMillis != backup.madeMillis());
        return new Increment(job, parts, knownMillis, isForced);
    }

    private void commit(Increment uploaded) throws IOException {
        increment = null;
        uploaded.job.close();
        List<String> feeds = LostFeeds.namesIn(store);
        if (uploaded.isForced
                || (logCopy != null && logCopy.isBeat)
                || !repository.contents().has(backup.number())
                || !feeds.equals(backup.feeds())) {
            StoredBackup longer = backup.with(uploaded.parts, uploaded.knownMillis, feeds);
            checkNotReplaced();
            repository.commit(longer);
            backup = longer;
        }
        completeMillis = uploaded.knownMillis;
    }

    /**
     * Checks that no restore has replaced the store. The new files would have the same names and
     * begin with the same bytes, while the reader would still have the old files open.
     */
    private void checkNotReplaced() throws IOException {
        StoredManifest manifest = LiveManifest.read(store, found -> found);
        if (!manifest.storeId().equals(backup.storeId())
                || !manifest.version().branch().equals(backup.version().branch())) {
            throw new IOException(store.path() + " now contains a different store");
        }
    }

    /** Starts to copy the part of one segment that has been read, and adds it to the parts. */
    private Job.@Nullable Task take(Job job, long number, List<StoredPart> parts)
            throws IOException {
        LogPosition end = batches.position();
        SegmentHeader header = log.header(number);
        SegmentHeader next = number < end.segment() ? log.header(number + 1) : null;
        boolean hasHeaders = header != null && (next != null || number == end.segment());
        StoreFile file = hasHeaders ? log.open(number) : null;
        if (header == null || file == null) {
            throw FileFailure.missing(
                    store.path(), "log segment " + number + " was deleted before it was copied");
        }
        files.add(file);
        Job.Sink<StoredPart> sink =
                part -> {
                    RecycleGuard.check(file, number);
                    parts.add(part);
                    files.remove(file);
                    file.close();
                };
        if (next != null) {
            var part = LogPart.sealed(header, file, LogAnchor.at(next), next.createdMillis());
            return intake.takeUnread(job, part, sink);
        }
        var part =
                new LogPart(
                        header, end.offset(), lastChecksum, end.nextSequence(), lastMillis, file);
        return intake.take(job, part, sink);
    }

    /** Returns the number of bytes copied. */
    public long newBytes() {
        return progress.newBytes();
    }

    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        if (increment != null) {
            cleanup.run(increment.job::close);
        }
        files.forEach(file -> cleanup.run(file::close));
        cleanup.run(batches::close);
        cleanup.run(store::close);
        cleanup.finish();
    }
}
