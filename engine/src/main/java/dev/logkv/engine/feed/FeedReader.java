package dev.logkv.engine.feed;

import dev.logkv.ChangeBatch;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.FileFailure;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.retention.LogGap;
import dev.logkv.engine.log.tailing.BatchReader;
import dev.logkv.engine.version.LiveManifest;
import dev.logkv.engine.version.StoredManifest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches of a store for a feed, from its files, whoever writes to them. Engine threads
 * only, one at a time.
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

    /** What the process knows that writes to the store, if that is this one. */
    public interface Writer {

        /**
         * Returns what is known of another process.
         *
         * @param durablePosition log position up to which somebody has made its log durable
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

        /** Returns whether the writer can die while the feed continues. */
        default boolean isElsewhere() {
            return false;
        }
    }

    /**
     * The buckets of a store.
     *
     * @param names by their ids
     * @param sequence up to this sequence number
     */
    public record Buckets(Map<Integer, String> names, long sequence) {}

    private final Directory directory;
    private final Writer writer;
    private final BatchReader batches;
    private final BucketNames names;
    private final ChangeDecoder changes;
    private final LoadedFiles loads;
    private final UUID storeId;
    private final UUID branch;

    /** The bulk load that is being read, or null. */
    private @Nullable LoadReader load;

    /** Batches up to this sequence number belong to the time before the feed. */
    private final long afterSequence;

    /** Whether the batch that the reader is at was not read yet. */
    private boolean isWaiting;

    /** Whether files have changed since the manifest was last found to be this store's. */
    private boolean isInDoubt;

    private FeedPoint point;

    private FeedReader(
            Directory directory,
            Writer writer,
            BatchReader batches,
            BucketNames names,
            LoadedFiles loads,
            StoredManifest store,
            long afterSequence)
            throws IOException {
        this.directory = directory;
        this.writer = writer;
        this.batches = batches;
        this.names = names;
        this.changes = new ChangeDecoder(names);
        this.loads = loads;
        this.storeId = store.storeId();
        this.branch = store.version().branch();
        this.afterSequence = afterSequence;
        this.point = here();
    }

    /**
     * Begins to read.
     *
     * @param directory opened for reading, and shared; closed with this
     * @param loads in that directory
     * @param from lies before or at the first batch of the feed
     * @param afterSequence of the last operation before the feed
     * @param buckets as they are at that place, or later
     * @throws LogGap if that part of the log is gone, or does not match the point's stamp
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
        UUID storeId = store.storeId();
        LogFiles files = LogFiles.of(directory);
        BatchReader batches = BatchReader.open(files, storeId, from.log());
        try {
            BucketNames names =
                    new BucketNames(
                            buckets.names(),
                            buckets.sequence(),
                            afterSequence,
                            place -> {
                                BatchReader ahead = BatchReader.open(files, storeId, place);
                                ahead.durableTo(batches.durablePosition());
                                return ahead;
                            });
            FeedReader reader =
                    new FeedReader(directory, writer, batches, names, loads, store, afterSequence);
            reader.skip();
            reader.resume(from);
            return reader;
        } catch (Throwable failure) {
            Cleanup.after(failure, batches::close);
            throw failure;
        }
    }

    /** Passes over what belongs to the time before the feed, as far as it is durable. */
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
     * Reads what is there by now.
     *
     * @param bytesMax ends with the batch that brings the operations to so many bytes
     * @param nowMillis of a monotonic clock
     * @throws LogGap if the next batch is gone, or the store was replaced
     */
    public List<Found> read(long bytesMax, long nowMillis) throws IOException {
        if (isWaiting) {
            batches.unread();
            isWaiting = false;
        }
        if (load == null) {
            isInDoubt |= batches.refresh();
            checkSameStore();
        }
        List<Found> found = readDurable(bytesMax);
        return found.isEmpty()
                        && writer.isElsewhere()
                        && batches.syncAbandonedTail(directory, nowMillis)
                ? readDurable(bytesMax)
                : found;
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
                return; // an empty store looks like none while recovery renames its segment
            }
            throw FileFailure.isMissing(e) ? LogGap.ofReplaced(point.log()) : e;
        }
        if (!present.storeId().equals(storeId) || !present.version().branch().equals(branch)) {
            throw LogGap.ofReplaced(point.log());
        }
        isInDoubt = false;
    }

    private List<Found> readDurable(long bytesMax) throws IOException {
        batches.durableTo(writer.durablePosition());
        if (load != null) {
            return readLoad();
        }
        List<Found> found = new ArrayList<>();
        try {
            readBatches(bytesMax, found);
        } catch (Throwable failure) {
            if (found.isEmpty()) {
                throw failure;
            }
            // What was read comes first. If the next batch still fails then, that is told.
        }
        return found.isEmpty() && batches.isBeforeLoad() && !isWaiting ? readLoad() : found;
    }

    private void readBatches(long bytesMax, List<Found> found) throws IOException {
        long bytes = 0;
        while (bytes < bytesMax && (advance() || passOldLoad())) {
            if (!isWaiting) {
                point = here();
                continue;
            }
            if (lastSequence() > afterSequence) {
                bytes += batches.operationsTo() - batches.operationsFrom();
                ChangeBatch batch = changes.of(batches);
                MappedReads.settle();
                if (batches.isRecycled()) {
                    throw FeedLosses.notKept(batches.firstSequence(), null);
                }
                if (batch != null || !changes.created().isEmpty()) {
                    found.add(new Found(batch, changes.created(), here()));
                }
            }
            isWaiting = false;
            point = here();
        }
    }

    /** Goes on after a bulk load that belongs to the time before the feed. */
    private boolean passOldLoad() throws IOException {
        boolean isOld = batches.isBeforeLoad() && batches.loadedSequence() <= afterSequence;
        if (isOld) {
            batches.passLoad();
        }
        return isOld;
    }

    /**
     * Reads the next piece of the bulk load that follows, if it may be given out.
     *
     * @throws LogGap if the load was not kept
     */
    private List<Found> readLoad() throws IOException {
        if (batches.loadedSequence() > writer.visibleSequence() || !names.prepareAll(point.log())) {
            return List.of();
        }
        LoadReader reader = load == null ? openLoad() : load;
        load = null; // after a failure the piece is read again from its start
        ChangeBatch piece;
        try {
            piece = reader.next();
        } catch (Throwable failure) {
            Cleanup.after(failure, reader::close);
            throw failure;
        }
        if (piece.isContinued()) {
            load = reader;
            point = reader.pointAfter(point);
        } else {
            reader.close();
            passLoad();
        }
        return List.of(new Found(piece, List.of(), point));
    }

    /** Opens the bulk load that follows, after the entries that were returned. */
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

    /** The stamp comes from the next header, which recovery rewrites unless it is durable. */
    private void passLoad() throws IOException {
        batches.passLoad();
        isInDoubt = true; // files were not checked during the load
        try {
            LogFiles.of(directory).force(batches.position().segment());
            point = here();
        } catch (IOException e) {
            point = FeedPoint.at(batches.position()); // a read-only medium may refuse an fsync
        }
    }

    /** Moves to the next batch if it may be given out. */
    private boolean advance() throws IOException {
        isWaiting = isWaiting || batches.next();
        return isWaiting
                && (lastSequence() <= afterSequence
                        || (lastSequence() <= writer.visibleSequence()
                                && names.prepare(batches, point.log())));
    }

    /** Returns where the feed continues after all that was read. */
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
