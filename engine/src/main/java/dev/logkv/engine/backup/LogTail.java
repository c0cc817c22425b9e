package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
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
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a backup what is written to the log of its store after it. The backup keeps its tables,
 * and its log goes on. Engine threads only, one at a time, with the repository locked.
 */
final class LogTail implements AutoCloseable {

    /** From the operations of a record back to its checksum. */
    private static final int CHECKSUM_BEFORE = 20;

    /** The least idle time before a bulk load that is worth a backup, in milliseconds. */
    private static final long IDLE_MILLIS = 60_000;

    /** The store has deleted a segment before it was copied. */
    static final class SegmentGone extends IOException {

        private static final long serialVersionUID = 1;

        SegmentGone(long number) {
            super("a segment of the log is gone that was just read: " + number);
        }
    }

    private final Directory repository;
    private final Directory store;
    private final LogFiles log;
    private final LogIntake intake;
    private final BatchReader batches;
    private StoredBackup backup;

    // Of the last batch that was read.
    private int lastChecksum;
    private long lastMillis;

    /**
     * @param store opened for reading, and shared; closed with this
     * @throws LogGap if the log goes on later than the backup ends
     */
    private LogTail(Directory repository, Directory store, StoredBackup backup) throws IOException {
        this.repository = repository;
        this.store = store;
        this.backup = backup;
        this.log = LogFiles.of(store);
        this.intake =
                new LogIntake(
                        repository,
                        backup.storeId(),
                        Contents.of(repository),
                        new FileCopier((_, _) -> {}, 0));
        this.batches = BatchReader.open(log, backup.storeId(), backup.end());
        this.lastChecksum = backup.parts().getLast().lastChecksum();
        this.lastMillis = backup.lastMillis();
        try {
            batches.stamp(); // from now on, a refresh notices a log that is overwritten in place
        } catch (Throwable failure) {
            Cleanup.after(failure, batches::close);
            throw failure;
        }
    }

    /**
     * Opens the log of a store after a backup.
     *
     * @return null if the log goes on later than the backup ends
     */
    static @Nullable LogTail open(
            FileSystem fileSystem, Path store, Directory repository, StoredBackup backup)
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
     * Copies what is durable by now.
     *
     * @throws LogGap if the store has not kept all of it
     */
    StoredBackup copy(long nowMillis) throws IOException {
        boolean isLonger = readOn(nowMillis);
        if (!isLonger && batches.isBeforeLoad()) {
            throw new IOException("a bulk load follows, which only the next backup has");
        }
        return write(isLonger, nowMillis);
    }

    /**
     * Copies what comes before a bulk load, if there is one.
     *
     * @throws LogGap if the store has not kept all of it
     */
    void copyToLoad(long nowMillis) throws IOException {
        boolean isLonger = readOn(nowMillis);
        if (batches.isBeforeLoad()
                && (isLonger || batches.loadedMillis() - backup.madeMillis() > IDLE_MILLIS)) {
            write(isLonger, nowMillis);
        }
    }

    /** See {@link SharedFiles#verify}. The listener may call {@link #copy}. */
    Map<String, StoredFile> verifyFiles(ProgressListener listener) throws IOException {
        return SharedFiles.verify(store, repository, backup.files(), listener);
    }

    /** Returns whether a path still has the store whose log this has copied. */
    boolean isStoreAt(FileSystem fileSystem, Path path) {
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
    void checkPath(FileSystem fileSystem, Path path) throws IOException {
        if (!fileSystem.realPath(store.path()).equals(fileSystem.realPath(path))) {
            throw new IOException(path + " now refers to another directory");
        }
    }

    /** Reads what is durable by now; returns whether there was anything. */
    private boolean readOn(long nowMillis) throws IOException {
        refresh();
        batches.syncAbandonedTail(store, nowMillis);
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

    /** Records the time even if nothing was written: a restore to that time has to know it. */
    private StoredBackup write(boolean isLonger, long nowMillis) throws IOException {
        // What was written by now may not be durable yet, and then it is not in the backup.
        long knownMillis = Math.min(nowMillis, batches.nextMillis() - 1);
        List<String> feeds = LostFeeds.namesIn(store);
        if (isLonger || knownMillis != backup.madeMillis() || !feeds.equals(backup.feeds())) {
            StoredBackup longer =
                    backup.with(isLonger ? parts() : backup.parts(), knownMillis, feeds);
            checkNotReplaced();
            BackupWriter.write(repository, longer);
            backup = longer;
        }
        return backup;
    }

    /**
     * Somebody may have restored another moment in the place of the store. Its files have the same
     * names and begin in the same way, and the reader still has the old ones.
     */
    private void checkNotReplaced() throws IOException {
        StoredManifest manifest = LiveManifest.read(store, found -> found);
        if (!manifest.storeId().equals(backup.storeId())
                || !manifest.version().branch().equals(backup.version().branch())) {
            throw new IOException(store.path() + " has another store than before");
        }
    }

    /** Returns the parts of the backup with what was read since. */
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

    /** Returns how many bytes were copied. */
    long newBytes() {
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
