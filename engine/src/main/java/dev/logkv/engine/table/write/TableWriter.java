package dev.logkv.engine.table.write;

import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.LastKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.table.format.Bounds;
import dev.logkv.engine.table.format.DeletionsSection;
import dev.logkv.engine.table.format.PropertiesTally;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.format.TableProperties;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes one SSTable from operations in key order, like RocksDB's {@code TableBuilder}. Engine
 * threads only; confined to the thread that created it.
 *
 * <p>The table is complete once {@link #finish} has returned. Its name is durable only after the
 * directory has been synced. Closing without finishing deletes the file.
 *
 * <p>The data for the locator and the index stays in memory until the end: 16 bytes per key, and
 * about 10 per piece.
 */
public final class TableWriter implements AutoCloseable {

    private static final long NO_SEQUENCE = -1;

    /** About what a key takes in the locator. */
    private static final long KEY_BYTES = 6;

    /**
     * Minimum bytes that each key counts for in {@link #bytes}. This ends a table of very short
     * entries early, so that writing it never needs more memory than the table's size limit.
     */
    private static final long KEY_WEIGHT_BYTES = 48;

    /**
     * The cap on the compression ratio that {@link #bytes} assumes. It ends a highly compressible
     * table early, which bounds its uncompressed size and the time to rewrite it.
     */
    private static final int RATIO_MAX = 8;

    /** The first batches are smaller, so that {@link #bytes} soon knows how well they compress. */
    private static final int FIRST_BATCH_BYTES = 8 << 10;

    private final Directory directory;
    private final long number;
    private final TableSettings settings;
    private final StoreFile file;
    private final FileOutput output;
    private final PieceOutput pieces;
    private final CompressionQueue queue;
    private final DictionaryChooser dictionaries;
    private final PropertiesTally tally = new PropertiesTally();
    private final List<RangeDeletion> deletions = new ArrayList<>();
    private final LastKey lastKey = new LastKey();

    private Batch batch;
    private @Nullable BucketKey first;
    private long lastSequence = NO_SEQUENCE;
    private long keys;
    private boolean finished;

    private TableWriter(Directory directory, long number, TableSettings settings, StoreFile file)
            throws IOException {
        this.directory = directory;
        this.number = number;
        this.settings = settings;
        this.file = file;
        this.output = new FileOutput(file);
        output.append(TableHeader.encode(settings.storeId(), number, settings.compression()));
        this.pieces = new PieceOutput(output, number);
        this.queue = new CompressionQueue(pieces, settings);
        this.dictionaries = new DictionaryChooser(output, queue, settings);
        this.batch = queue.newBatch();
    }

    /** Creates the file of a table. No file with that number may exist. */
    public static TableWriter create(Directory directory, long number, TableSettings settings)
            throws IOException {
        StoreFile file = directory.create(TableFiles.name(number));
        try {
            return new TableWriter(directory, number, settings, file);
        } catch (Throwable failure) {
            file.close();
            directory.delete(file.name());
            throw failure;
        }
    }

    /**
     * Adds an operation other than a range deletion. Operations must arrive in internal order: by
     * bucket and key, and the versions of one key from newest to oldest.
     *
     * @param sequence its sequence number, or 0 if no reader needs it any more
     */
    public void add(Operation operation, long sequence) throws IOException {
        if (operation.kind() == OperationKind.DELETE_RANGE) {
            throw new IllegalStateException("a range deletion is not a point operation");
        }
        if (!Batch.canHold(operation.keyBytes(), operation.storedBytes())) {
            addInline(operation, sequence, operation.valueMemory(), operation.valueOffset());
            return;
        }
        int at = start(operation.kind(), operation, sequence);
        operation.copyValue(batch.values, at);
        if (operation.isSeparated()) {
            tally.addReference(ValuePointer.segment(batch.values, at), operation.inlineBytes());
        }
    }

    /** Adds a tombstone for the key of an operation. */
    public void addTombstone(Operation operation, long sequence) throws IOException {
        start(OperationKind.DELETE, operation, sequence);
    }

    /**
     * Adds a put with a pointer to its value in a value segment.
     *
     * @param segment see {@link dev.logkv.engine.base.entry.SegmentId}
     * @param offset the offset of the value in the segment
     * @param checksum CRC32C of the value
     */
    public void addSeparated(
            Operation operation, long sequence, long segment, long offset, int checksum)
            throws IOException {
        int at = start(OperationKind.separated(operation.kind()), operation, sequence);
        ValuePointer.write(batch.values, at, segment, offset, checksum);
        tally.addReference(segment, operation.inlineBytes());
    }

    /**
     * Adds a put and inlines its value, which was previously in a value segment.
     *
     * @param values the memory that contains the value
     * @param offset the offset of the value in that memory
     */
    public void addInline(Operation operation, long sequence, MemorySegment values, long offset)
            throws IOException {
        int at = start(OperationKind.whole(operation.kind()), operation, sequence);
        if (Batch.canHold(operation.keyBytes(), operation.valueBytes())) {
            Bytes.copy(values, offset, batch.values, at, operation.valueBytes());
        } else {
            drain();
            pieces.appendLarge(batch, values.asSlice(offset, operation.valueBytes()));
            batch.clear();
        }
    }

    /** Checks the order, and adds an entry to a batch. Returns the offset for its value there. */
    private int start(byte kind, Operation operation, long sequence) throws IOException {
        int order = lastKey.offer(operation);
        if (order < 0 || (order == 0 && sequence >= lastSequence) || sequence < 0) {
            throw new IllegalStateException(
                    "%s: an operation with sequence %s is out of order after %s with sequence %s"
                            .formatted(file.name(), sequence, lastKey.toBucketKey(), lastSequence));
        }
        int valueBytes = OperationKind.hasValue(kind) ? operation.valueBytes() : 0;
        int storedBytes = Operation.storedBytes(kind, valueBytes);
        long limit =
                Math.min(settings.batchBytes(), Math.max(FIRST_BATCH_BYTES, tally.dataBytes() / 4));
        if (batch.bytes() + Batch.ENTRY_WEIGHT + operation.keyBytes() + storedBytes > limit) {
            endBatch();
        }
        int heldBytes = Batch.canHold(operation.keyBytes(), storedBytes) ? storedBytes : 0;
        int at = batch.add(kind, operation, sequence, lastKey.sharedBytes(), heldBytes);
        if (order != 0) {
            lastKey.advance();
            batch.locate(lastKey.hash(settings.hashSeed()));
            if (keys++ == 0) {
                first = BucketKey.of(operation);
            }
        }
        lastSequence = sequence;
        tally.add(kind, operation, sequence, order == 0);
        return at;
    }

    private void endBatch() throws IOException {
        if (batch.entries() > 0) {
            dictionaries.add(batch);
            batch = queue.newBatch();
        }
    }

    /** Writes the batches that have ended. */
    private void drain() throws IOException {
        dictionaries.drain();
        queue.drain();
    }

    /** Adds a range deletion. Range deletions may arrive in any order. */
    public void add(RangeDeletion deletion) {
        deletions.add(deletion);
    }

    /**
     * Returns the approximate file size if the table were finished now, in bytes. The result is
     * deliberately too high if the entries are very short or compress very well, so that the caller
     * ends the table early.
     *
     * @param workFactor how many times more keys or uncompressed bytes that takes
     */
    public long bytes(int workFactor) {
        long fileBytes =
                output.position()
                        + dictionaries.expectedBytes(batch.bytes())
                        + keys * KEY_BYTES
                        + pieces.indexBytes()
                        + TableFooter.BYTES;
        long weight = Math.max(keys * KEY_WEIGHT_BYTES, tally.dataBytes() / RATIO_MAX);
        return Math.max(fileBytes, workFactor == 1 ? weight : weight / workFactor);
    }

    /** Writes the rest of the file and syncs it. The table must not be empty. */
    public TableProperties finish() throws IOException {
        return finish(true);
    }

    /**
     * Like {@link #finish()}, but syncs the file only if requested.
     *
     * @param isSynced false for a temporary table that is deleted before anything refers to it
     */
    public TableProperties finish(boolean isSynced) throws IOException {
        if (finished) {
            throw new IllegalStateException(file.name() + " is already finished");
        }
        endBatch();
        drain();
        if (settings.isCold()) {
            // Write the locator and the index in small chunks. Linux caches each write as a unit,
            // so one hot page could otherwise keep megabytes in memory.
            output.useSmallCalls();
        }
        TableProperties properties = writeTail();
        output.flush();
        if (isSynced) {
            file.fsync();
        }
        finished = true;
        return properties;
    }

    /** Writes what follows the data pieces: locator, index, range deletions, bounds and footer. */
    private TableProperties writeTail() throws IOException {
        long locatorOffset = pieces.appendLocator();
        long rootOffset = pieces.appendIndex();
        Section index = Section.end(output, "index");
        deletions.sort(DeletionsSection.ORDER);
        for (RangeDeletion deletion : deletions) {
            output.append(DeletionsSection.encode(deletion));
        }
        Section deleted = Section.end(output, "range deletions");
        BucketKey last = first == null ? null : lastKey.toBucketKey();
        TableProperties span = tally.finish(first, last, deletions, 0);
        output.append(new Bounds(span.first(), span.last(), span.references()).encode());
        Section bounds = Section.end(output, "bounds");
        TableProperties properties =
                tally.finish(first, last, deletions, bounds.end() + TableFooter.BYTES);
        var footer =
                new TableFooter(
                        TableHeader.VERSION,
                        properties,
                        settings.hashSeed(),
                        keys,
                        pieces.pieces(),
                        settings.compression(),
                        false,
                        locatorOffset,
                        index,
                        deleted,
                        bounds,
                        rootOffset,
                        pieces.sections());
        output.append(footer.encode(settings.storeId(), number));
        return properties;
    }

    @Override
    public void close() throws IOException {
        queue.close();
        dictionaries.close();
        output.close();
        pieces.close();
        try {
            file.close();
        } finally {
            if (!finished) {
                directory.delete(file.name());
            }
        }
    }
}
