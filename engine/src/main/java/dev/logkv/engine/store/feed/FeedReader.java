package dev.logkv.engine.store.feed;

import dev.logkv.ChangeBatch;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileFailure;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.log.tailing.BatchReader;
import dev.logkv.engine.tree.version.LiveManifest;
import dev.logkv.engine.tree.version.StoredManifest;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads the durable batches of a store, including bulk loads, for a change feed. It reads the files
 * directly, so the writer may be in this process or another. Engine threads only; not thread-safe.
 */
public final class FeedReader implements AutoCloseable {

    /**
     * One step of a feed.
     *
     * @param batch null if only buckets were created
     * @param created names of new buckets
     * @param end where the feed continues
     */
    public record Found(@Nullable ChangeBatch batch, List<String> created, FeedPoint end) {}

    /** The progress of the store's writer, as far as this process knows it. */
    public interface Writer {

        /**
         * Returns a writer that is in another process.
         *
         * @param durablePosition the log position up to which its log is known to be durable
         */
        static Writer elsewhere(long durablePosition) {
            return new Writer() {

                @Override
                public long durablePosition() {
                    return durablePosition;
                }

                @Override
                public long visibleSequence() {
                    return Long.MAX_VALUE;
                }

                @Override
                public boolean isElsewhere() {
                    return true;
                }
            };
        }

        /** Returns the log position up to which the log is durable. */
        long durablePosition();

        /** Returns the sequence number of the newest operation that reads can see. */
        long visibleSequence();

        /**
         * Returns whether the writer is in another process, and so can die while the feed
         * continues.
         */
        default boolean isElsewhere() {
            return false;
        }
    }

    /**
     * The buckets of a store at one sequence number.
     *
     * @param names the bucket names by id
     * @param sequence the sequence number at which they were read
     */
    public record Buckets(Map<Integer, String> names, long sequence) {}

    private final Directory directory;
    private final Writer writer;

    private final BucketNames names;
    private final ChangeDecoder changes;
    private final LoadedFiles loads;
    private final UUID storeId;
    private final UUID branch;

    /** The bulk load that is being read, or null. */
    private @Nullable LoadReader load;

    /** Batches up to this sequence number precede the feed and are skipped. */
    private final long afterSequence;

    /** Whether the reader's current batch has not been consumed yet. */
    private boolean isWaiting;

    /**
     * Whether files have changed since the store's identity was last checked against the manifest.
     */
    private boolean isInDoubt;

    private FeedPoint point;
    private BatchReader batches;

    /** Whether an {@link OutOfMemoryError} has left {@link #batches} in an unknown state. */
    private boolean mustRewind;

    private FeedReader(
            Directory directory,
            Writer writer,
            BatchReader batches,
            Buckets buckets,
            LoadedFiles loads,
            StoredManifest store,
            long afterSequence)
            throws IOException {
        this.directory = directory;
        this.writer = writer;
        this.batches = batches;
        this.names =
                new BucketNames(buckets.names(), buckets.sequence(), afterSequence, this::openAt);
        this.changes = new ChangeDecoder(names);
        this.loads = loads;
        this.storeId = store.storeId();
        this.branch = store.version().branch();
        this.afterSequence = afterSequence;
        this.point = here();
    }

    /**
     * Opens a reader.
     *
     * @param directory opened for reading, with the shared readers' lock; closed with the reader
     * @param loads the retained bulk loads in that directory
     * @param from a point at or before the first batch of the feed
     * @param afterSequence the last sequence number before the feed
     * @param buckets the buckets as of that point or later
     * @throws LogGap if that part of the log has been deleted, or does not match the point's stamp
     */
    public static FeedReader open(
            Directory directory,
            LoadedFiles loads,
            StoredManifest store,
            FeedPoint from,
            long afterSequence,
            Buckets buckets,
            Writer writer)
            throws IOException {
        BatchReader batches = BatchReader.open(LogFiles.of(directory), store.storeId(), from.log());
        try {

            FeedReader reader =
                    new FeedReader(
                            directory, writer, batches, buckets, loads, store, afterSequence);
            reader.skip();
            reader.resume(from);
            return reader;
        } catch (Throwable failure) {
            Cleanup.after(failure, batches::close);
            throw failure;
        }
    }

    /** Skips the batches that precede the feed, as far as they are durable. */
    public void skip() throws IOException {
        batches.durableTo(writer.durablePosition());
        while (point.sequence() < afterSequence
                && (advance() ? lastSequence() <= afterSequence : passOldLoad())) {
            isWaiting = false;
            point = here();
        }
    }

    /** Checks that the store has the history that a point was taken from. */
    private void resume(FeedPoint from) throws IOException {
        if (from.loadedEntries() > 0) {
            if (batches.next() || !batches.isBeforeLoad()) {
                throw LogGap.ofReplaced(from.log());
            }
            point = from;
            load = openLoad();
        } else if (from.stamp() != BatchReader.NO_STAMP
                && from.log().equals(point.log())
                && from.stamp() != point.stamp()) {
            throw LogGap.ofReplaced(from.log());
        }
    }

    /**
     * Reads the batches that are available now. Each is added before {@link #point} passes it, so
     * no failure loses one.
     *
     * @param found receives the batches; must be empty
     * @param bytesMax reading stops after the batch that brings the operations to this size
     * @param nowMillis the current time of a monotonic clock
     * @throws LogGap if the next batch has been deleted, or the store was replaced
     */
    public void read(Queue<Found> found, long bytesMax, long nowMillis) throws IOException {
        try {
            if (mustRewind) {
                rewind();
            }
            if (isWaiting) {
                batches.unread();
                isWaiting = false;
            }
            if (load == null) {
                isInDoubt |= batches.refresh();
                checkSameStore();
            }
            readDurable(bytesMax, found);
            if (found.isEmpty()
                    && writer.isElsewhere()
                    && batches.syncAbandonedTail(directory, nowMillis)) {
                readDurable(bytesMax, found);
            }
        } catch (Throwable failure) {
            mustRewind |= OutOfMemory.caused(failure);
            if (found.isEmpty()) {
                throw failure;
            }
            // Return the batches already read. The next call throws if the failure persists.
        }
    }

    private void rewind() throws IOException {
        LoadReader staleLoad = load;
        BatchReader stale = batches;
        batches = openAt(point.log());
        load = null;
        isWaiting = false;
        isInDoubt = true;
        mustRewind = false;
        try (stale;
                staleLoad) {
            // The try statement only serves to close both readers.
        }
    }

    /** Opens another reader of the log. */
    private BatchReader openAt(LogPosition place) throws IOException {
        BatchReader opened = BatchReader.open(LogFiles.of(directory), storeId, place);
        opened.durableTo(batches.durablePosition());
        return opened;
    }

    private void checkSameStore() throws IOException {
        if (!isInDoubt || !writer.isElsewhere()) {
            return;
        }
        StoredManifest present;
        try {
            present = LiveManifest.read(directory, found -> found);
        } catch (IOException e) {
            if (point.sequence() == 0 && FileFailure.isMissing(e)) {
                return; // an empty store appears to be missing while recovery renames its segment
            }
            throw FileFailure.isMissing(e) ? LogGap.ofReplaced(point.log()) : e;
        }
        if (!present.storeId().equals(storeId) || !present.version().branch().equals(branch)) {
            throw LogGap.ofReplaced(point.log());
        }
        isInDoubt = false;
    }

    private void readDurable(long bytesMax, Queue<Found> found) throws IOException {
        batches.durableTo(writer.durablePosition());
        if (load == null) {
            readBatches(bytesMax, found);
        }
        if (load != null || (found.isEmpty() && batches.isBeforeLoad() && !isWaiting)) {
            readLoad(found);
        }
    }

    private void readBatches(long bytesMax, Queue<Found> found) throws IOException {
        long bytes = 0;
        while (bytes < bytesMax && (advance() || passOldLoad())) {
            if (!isWaiting) {
                point = here();
                continue;
            }
            FeedPoint end = here();
            if (lastSequence() > afterSequence) {
                bytes += batches.operationsTo() - batches.operationsFrom();
                ChangeBatch batch = changes.of(batches);
                MappedReads.settle();
                if (batches.isRecycled()) {
                    throw FeedLosses.notKept(batches.firstSequence(), null);
                }
                if (batch != null || !changes.created().isEmpty()) {
                    found.add(new Found(batch, changes.created(), end));
                }
            }
            isWaiting = false;
            point = end;
        }
    }

    /** Skips a bulk load that precedes the feed; returns whether there was one. */
    private boolean passOldLoad() throws IOException {
        boolean isOld = batches.isBeforeLoad() && batches.loadedSequence() <= afterSequence;
        if (isOld) {
            batches.passLoad();
        }
        return isOld;
    }

    /**
     * Reads the next chunk of the following bulk load, if it can be delivered yet.
     *
     * @throws LogGap if the load was not retained
     */
    private void readLoad(Queue<Found> found) throws IOException {
        if (batches.loadedSequence() > writer.visibleSequence() || !names.prepareAll(point.log())) {
            return;
        }
        LoadReader reader = load == null ? openLoad() : load;
        load = null; // after a failure the chunk is reread from its start
        try {
            ChangeBatch piece = reader.next();
            if (!piece.isContinued()) {
                reader.close();
            }
            FeedPoint end = piece.isContinued() ? reader.pointAfter(point) : passLoad();
            found.add(new Found(piece, List.of(), end));
            point = end;
            load = piece.isContinued() ? reader : null;
        } catch (Throwable failure) {
            Cleanup.after(failure, reader::close);
            throw failure;
        }
    }

    /** Opens the following bulk load, positioned after the entries already returned. */
    private LoadReader openLoad() throws IOException {
        LoadReader reader =
                LoadReader.open(
                        loads,
                        batches.segmentBeforeLoad(),
                        storeId,
                        names,
                        point.sequence(),
                        batches.loadedSequence(),
                        Instant.ofEpochMilli(batches.loadedMillis()));
        if (reader == null) {
            throw batches.loadIsGone();
        }
        try {
            if (point.loadedEntries() > 0 && !reader.skipTo(point)) {
                throw LogGap.ofReplaced(point.log());
            }
            return reader;
        } catch (Throwable failure) {
            Cleanup.after(failure, reader::close);
            throw failure;
        }
    }

    /**
     * Moves past a load, and returns the point after it. Syncs the next segment's header, because
     * the point's {@linkplain FeedPoint#stamp stamp} is derived from that header, and recovery
     * would rewrite a header that is not durable.
     */
    private FeedPoint passLoad() throws IOException {
        batches.passLoad();
        isInDoubt = true; // files were not checked during the load
        try {
            LogFiles.of(directory).fsync(batches.position().segment());
            return here();
        } catch (IOException e) {
            return FeedPoint.at(batches.position()); // a read-only medium may refuse an fsync
        }
    }

    /** Moves to the next batch; returns whether it can be delivered or skipped yet. */
    private boolean advance() throws IOException {
        isWaiting = isWaiting || batches.next();
        return isWaiting
                && (lastSequence() <= afterSequence
                        || (lastSequence() <= writer.visibleSequence()
                                && names.prepare(batches, point.log())));
    }

    /** Returns the resume point after everything read so far. */
    public FeedPoint point() {
        return point;
    }

    private FeedPoint here() throws IOException {
        return new FeedPoint(batches.position(), 0, batches.stamp());
    }

    private long lastSequence() {
        return batches.firstSequence() + batches.operations() - 1;
    }

    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        LoadReader open = load;
        if (open != null) {
            cleanup.run(open::close);
        }
        cleanup.run(batches::close);
        cleanup.run(directory::close);
        cleanup.finish();
    }
}
