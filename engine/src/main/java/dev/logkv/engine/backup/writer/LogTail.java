package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.copy.StoredState.LogPart;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileSystem;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.RecycleGuard;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.log.tailing.BatchReader;
import dev.logkv.engine.version.LiveManifest;
import dev.logkv.engine.version.StoredManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tails a store's log and appends the new records to an existing backup, whose tables stay the
 * same. Engine threads only, with the repository locked; not thread-safe.
 */
public final class LogTail implements AutoCloseable {

    /** The distance in bytes from a record's checksum to its operations. */
    private static final int CHECKSUM_BEFORE = 20;

    /**
     * The idle time before a bulk load, in milliseconds, above which {@link #copyToLoad} commits
     * the backup even without new records. That commit makes the idle period restorable.
     */
    private static final long IDLE_MILLIS = 60_000;

    /**
     * The longest time between two commits that only record that the store is still idle, in
     * milliseconds.
     */
    public static final long HEARTBEAT_MILLIS = 60_000;

    /** Thrown if the store deleted a segment before it was copied. */
    static final class SegmentGone extends IOException {

        private static final long serialVersionUID = 1;

        SegmentGone(long number) {
            super("a log segment was deleted before it could be copied: " + number);
        }
    }

    private final Repository repository;
    private final Directory store;
    private final LogFiles log;
    private final LogIntake intake;
    private final BatchReader batches;
    private StoredBackup backup;

    /**
     * The time up to which the backup has all writes. The repository may record an earlier time.
     */
    private long completeMillis;

    // The checksum and the timestamp of the last batch read.
    private int lastChecksum;
    private long lastMillis;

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
        this.intake =
                new LogIntake(
                        repository, backup.storeId(), store::newArena, ProgressCounter.none());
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
    public static @Nullable LogTail open(
            FileSystem fileSystem, Path store, Repository repository, StoredBackup backup)
            throws IOException {
        Directory source = fileSystem.openDirectoryForReading(store);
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

    /**
     * Copies the records that are durable by now, and returns the extended backup.
     *
     * @param isLast whether to sync and copy the records that are not durable yet too
     * @param recordsTime whether to commit the current time as restorable even if no {@linkplain
     *     #heartbeatMillis heartbeat} is due
     * @throws LogGap if the store has not retained all records since the end of the backup
     */
    public StoredBackup copy(long nowMillis, boolean isLast, boolean recordsTime)
            throws IOException {
        boolean isLonger = readOn(nowMillis, isLast);
        if (isLonger || !batches.isBeforeLoad()) {
            write(
                    isLonger,
                    nowMillis,
                    recordsTime
                            || Math.abs(nowMillis - backup.madeMillis())
                                    >= heartbeatMillis(nowMillis));
        }
        if (batches.isBeforeLoad() && (isLast || !isLonger)) {
            throw new IOException(
                    "the log continues with a bulk load, which requires a new backup");
        }
        return backup;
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
        boolean isLonger = readOn(nowMillis, false);
        if (batches.isBeforeLoad()
                && (isLonger || batches.loadedMillis() - backup.madeMillis() > IDLE_MILLIS)) {
            write(isLonger, nowMillis, true);
        }
    }

    /**
     * Returns the time up to which the backup contains all writes, as of the last {@link #copy}.
     */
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

    /** Returns whether a path still contains the store being tailed. */
    public boolean isStoreAt(FileSystem fileSystem, Path path) {
        try {
            refresh();
            checkNotReplaced();
            checkPath(fileSystem, path);
            return true;
        } catch (IOException | LogKVException.Corruption | LogKVException.Io replaced) {
            return false;
        }
    }

    /** Throws if a path no longer leads to the store's directory, as after a link was switched. */
    public void checkPath(FileSystem fileSystem, Path path) throws IOException {
        if (!fileSystem.realPath(store.path()).equals(fileSystem.realPath(path))) {
            throw new IOException(path + " now refers to another directory");
        }
    }

    /** Reads the batches that are durable by now; returns whether there were any. */
    private boolean readOn(long nowMillis, boolean isLast) throws IOException {
        refresh();
        if (isLast) {
            batches.syncTail();
        } else {
            batches.syncAbandonedTail(store, nowMillis);
        }
        long before = batches.position().nextSequence();
        while (batches.next()) {
            lastChecksum =
                    batches.bytes().get(Layouts.U32, batches.operationsFrom() - CHECKSUM_BEFORE);
            lastMillis = batches.timeMillis();
        }
        return batches.position().nextSequence() > before;
    }

    private void refresh() throws IOException {
        if (batches.refresh()) {
            checkNotReplaced();
        }
    }

    /**
     * Commits the backup.
     *
     * @param recordsTime whether to record the time even if the log has not grown, because a
     *     restore to that time needs it.
     */
    private void write(boolean isLonger, long nowMillis, boolean recordsTime) throws IOException {
        // The backup lacks any batch that is written but not yet durable, so it is complete only
        // until just before the timestamp of the first such batch. That cannot move the end back: a
        // replica's own records repeat an old timestamp.
        long reachedMillis = Math.max(completeMillis, backup.madeMillis());
        long knownMillis = Math.min(nowMillis, Math.max(reachedMillis, batches.nextMillis() - 1));
        List<String> feeds = LostFeeds.namesIn(store);
        if (isLonger
                || (recordsTime && knownMillis != backup.madeMillis())
                || !repository.contents().has(backup.number())
                || !feeds.equals(backup.feeds())) {
            StoredBackup longer =
                    backup.with(isLonger ? parts() : backup.parts(), knownMillis, feeds);
            checkNotReplaced();
            repository.commit(longer);
            backup = longer;
        }
        completeMillis = knownMillis;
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

    /**
     * Copies the newly read log records to the repository, and returns the backup's updated list of
     * log parts. A part is the copied portion of one log segment.
     */
    private List<StoredPart> parts() throws IOException {
        List<StoredPart> parts = new ArrayList<>(backup.parts());
        long end = batches.position().segment();
        for (long number = parts.removeLast().number(); number <= end; number++) {
            SegmentHeader header = log.header(number);
            SegmentHeader next = number < end ? log.header(number + 1) : null;
            try (StoreFile file = log.open(number)) {
                if (file == null || header == null || (number < end && next == null)) {
                    throw new SegmentGone(number);
                }
                LogPart part =
                        next == null
                                ? new LogPart(
                                        header,
                                        batches.position().offset(),
                                        lastChecksum,
                                        batches.position().nextSequence(),
                                        lastMillis,
                                        file)
                                : new LogPart(
                                        header,
                                        next.previousBytes(),
                                        next.previousChecksum(),
                                        next.firstSequence(),
                                        next.createdMillis(),
                                        file);
                parts.add(next == null ? intake.take(part) : intake.takeUnread(part));
                RecycleGuard.check(file, number);
            }
        }
        return parts;
    }

    /** Returns the number of bytes copied. */
    public long newBytes() {
        return intake.newBytes();
    }

    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        cleanup.run(batches::close);
        cleanup.run(store::close);
        cleanup.finish();
    }
}
