package dev.logkv.engine.store.feed;

import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.MergingCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.format.TableFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the retained tables of a bulk load in chunks, as batches for a change feed. Engine threads
 * only; not thread-safe.
 */
final class LoadReader implements AutoCloseable {

    /** A chunk ends with the entry that brings it to this size. */
    private static final long PIECE_BYTES = 1 << 20;

    private final Directory directory;
    private final BucketNames names;
    private final long sequenceBefore;
    private final long sequence;
    private final Instant time;
    private final Arena arena;
    private final Map<Long, ValueSegment> values = new HashMap<>();
    private final EntryCursor entries;
    private final CRC32C checksum = new CRC32C();
    private long count;
    private boolean hasMore;

    private LoadReader(
            Directory directory,
            UUID storeId,
            BucketNames names,
            long sequenceBefore,
            long sequence,
            Instant time)
            throws IOException {
        this.sequenceBefore = sequenceBefore;
        this.directory = directory;
        this.names = names;
        this.sequence = sequence;
        this.time = time;
        this.arena = directory.newArena();
        try {
            List<EntryCursor> cursors = new ArrayList<>();
            for (String name : directory.list()) {
                if (TableFiles.number(name).isPresent()) {
                    long number = TableFiles.number(name).getAsLong();
                    cursors.add(
                            Table.open(directory, number, storeId, arena, null)
                                    .cursor(null, null, false));
                }
            }
            this.entries = MergingCursor.of(cursors, false);
            this.hasMore = entries.next();
        } catch (Throwable failure) {
            arena.close();
            throw failure;
        }
    }

    /**
     * Opens the tables of a load.
     *
     * @param segment the last log segment before the load
     * @param sequenceBefore the last sequence number before the load
     * @param sequence the sequence number of all loaded entries
     * @param time when the load was committed
     * @return null if the load was not retained
     */
    static @Nullable LoadReader open(
            LoadedFiles files,
            long segment,
            UUID storeId,
            BucketNames names,
            long sequenceBefore,
            long sequence,
            Instant time)
            throws IOException {
        Directory directory = files.open(segment);
        if (directory == null) {
            return null;
        }
        LoadReader reader;
        try {
            reader = new LoadReader(directory, storeId, names, sequenceBefore, sequence, time);
        } catch (Throwable failure) {
            Cleanup.after(failure, directory::close);
            if (files.isComplete(segment)) {
                throw failure;
            }
            return null; // deleted concurrently
        }
        if (!files.isComplete(segment)) {
            reader.close(); // the opened tables may be only part of the load
            return null;
        }
        return reader;
    }

    /** Returns the next chunk. All chunks but the last are marked as continued. */
    ChangeBatch next() throws IOException {
        List<Change> changes = new ArrayList<>();
        long bytes = 0;
        while (hasMore && bytes < PIECE_BYTES) {
            Operation operation = entries.operation();
            String bucket = names.of(operation.bucket());
            byte[] value = take(operation);
            if (bucket != null) {
                changes.add(ChangeDecoder.put(bucket, operation, value));
            }
            bytes += operation.inlineBytes();
            hasMore = entries.next();
        }
        MappedReads.settle();
        return new ChangeBatch(hasMore ? sequenceBefore : sequence, time, changes, hasMore);
    }

    /** Skips the entries before a point; returns whether they match its stamp and more follow. */
    boolean skipTo(FeedPoint point) throws IOException {
        while (hasMore && count < point.loadedEntries()) {
            take(entries.operation());
            hasMore = entries.next();
        }
        MappedReads.settle();
        return hasMore && pointAfter(point).equals(point);
    }

    /** Returns the point after the entries that were read, given an earlier point of this load. */
    FeedPoint pointAfter(FeedPoint earlier) {
        return new FeedPoint(earlier.log(), count, (int) checksum.getValue());
    }

    /** Counts an entry as read, and returns its value. */
    private byte[] take(Operation operation) throws IOException {
        byte[] value = value(operation);
        checksum.update(ChangeDecoder.key(operation));
        checksum.update(value);
        count++;
        return value;
    }

    private byte[] value(Operation operation) throws IOException {
        if (!operation.isSeparated()) {
            return ChangeDecoder.value(operation);
        }
        long id = ValuePointer.segment(operation.valueMemory(), operation.valueOffset());
        ValueSegment segment = values.get(id);
        if (segment == null) {
            segment = ValueSegment.open(directory, id, null, false);
            values.put(id, segment);
        }
        return Bytes.copy(
                segment.bytes(), segment.offsetOf(operation, true), operation.valueBytes());
    }

    @Override
    public void close() throws IOException {
        arena.close();
        values.values().forEach(ValueSegment::close);
        directory.close();
    }
}
