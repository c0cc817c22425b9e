package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.LastKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes one SSTable from operations in key order, like RocksDB's {@code TableBuilder}. Engine
 * threads only; confined to the thread that created it.
 *
 * <p>The table is complete once {@link #finish} has returned. Its name is durable only after the
 * directory has been synced. Closing without finishing deletes the file.
 *
 * <p>Entries are copied without re-encoding and written in large chunks. The data for the locator
 * and the index stays in memory until the end: 16 bytes per key, and about 50 bytes plus a short
 * key per block.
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

    private final Directory directory;
    private final long number;
    private final TableSettings settings;
    private final StoreFile file;
    private final FileOutput output;
    private final IndexBuilder index;
    private final BlockBuilder block;

    /**
     * A layout used only to estimate the locator's size. It is created for zero blocks, because
     * that size does not depend on the block count.
     */
    private final LocatorBuilder locator = new LocatorBuilder();

    private final PropertiesTally tally = new PropertiesTally();
    private final List<RangeDeletion> deletions = new ArrayList<>();
    private final LastKey lastKey = new LastKey();

    private @Nullable BucketKey first;
    private long lastSequence = NO_SEQUENCE;
    private long keys;
    private boolean finished;

    private TableWriter(Directory directory, long number, TableSettings settings, StoreFile file) {
        this.directory = directory;
        this.number = number;
        this.settings = settings;
        this.file = file;
        this.output = new FileOutput(file);
        this.index = new IndexBuilder(IndexLayout.of(settings.version(), settings.compression()));
        this.block = new BlockBuilder(output, index, locator, number, settings);
    }

    /** Creates the file of a table. No file with that number may exist. */
    public static TableWriter create(Directory directory, long number, TableSettings settings)
            throws IOException {
        StoreFile file = directory.create(TableFiles.name(number));
        try {
            TableWriter writer = new TableWriter(directory, number, settings, file);
            writer.header();
            return writer;
        } catch (Throwable failure) {
            file.close();
            directory.delete(file.name());
            throw failure;
        }
    }

    private void header() throws IOException {
        int at = output.reserve(TableHeader.BYTES);
        TableHeader.write(output.buffer().asSlice(at, TableHeader.BYTES), settings, number);
        output.advance(TableHeader.BYTES);
    }

    /**
     * Adds an operation other than a range deletion. Operations must arrive in internal order: by
     * bucket and key, and the versions of one key from newest to oldest.
     *
     * @param sequence its sequence number, or 0 if no reader needs it any more
     */
    public void add(Operation operation, long sequence) throws IOException {
        if (operation.kind() == OperationKind.DELETE_RANGE) {
            throw new IllegalStateException(
                    "a range deletion cannot be added as a point operation");
        }
        int headerBytes = operation.headerBytes(operation.kind());
        long from = operation.keyOffset() - headerBytes;
        start(
                operation.kind(),
                operation,
                sequence,
                headerBytes,
                operation.end() - operation.valueOffset());
        if (operation.isSeparated()) {
            block.countSeparated(operation.valueBytes());
            tally.addReference(
                    ValuePointer.segment(operation.bytes(), operation.valueOffset()),
                    operation.inlineBytes());
        }
        block.append(operation.bytes(), from, operation.end() - from);
    }

    /** Adds a tombstone for the key of an operation. */
    public void addTombstone(Operation operation, long sequence) throws IOException {
        addHeaderAndKey(OperationKind.DELETE, operation, sequence, 0);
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
        byte kind = OperationKind.separated(operation.kind());
        addHeaderAndKey(kind, operation, sequence, ValuePointer.BYTES);
        block.appendPointer(segment, offset, checksum);
        block.countSeparated(operation.valueBytes());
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
        byte kind = OperationKind.whole(operation.kind());
        addHeaderAndKey(kind, operation, sequence, operation.valueBytes());
        block.append(values, offset, operation.valueBytes());
    }

    /** Adds the first part of an entry, up to the end of its key. */
    private void addHeaderAndKey(byte kind, Operation operation, long sequence, long bytesAfterKey)
            throws IOException {
        start(kind, operation, sequence, operation.headerBytes(kind), bytesAfterKey);
        block.appendHeaderAndKey(operation, kind);
    }

    /** Checks the order, and registers the next entry with its block, the index and the locator. */
    private void start(
            byte kind, Operation operation, long sequence, int headerBytes, long bytesAfterKey)
            throws IOException {
        int order = lastKey.offer(operation);
        if (order < 0 || (order == 0 && sequence >= lastSequence) || sequence < 0) {
            throw outOfOrder(sequence);
        }
        long entryBytes =
                Varint.bytes(sequence) + headerBytes + operation.keyBytes() + bytesAfterKey;
        if (block.needsNewBlock(entryBytes)) {
            startBlock(operation, entryBytes);
        }
        int offset = block.startEntry(sequence, headerBytes, operation.keyBytes(), entryBytes);
        if (order != 0) {
            lastKey.advance();
            block.locate(lastKey.hash(settings.hashSeed()), offset);
            keys++;
        }
        lastSequence = sequence;
        tally.add(kind, operation, sequence, entryBytes, order == 0);
    }

    private IllegalStateException outOfOrder(long sequence) {
        return new IllegalStateException(
                "%s: an operation with sequence %s is out of order after %s with sequence %s"
                        .formatted(file.name(), sequence, lastKey.toBucketKey(), lastSequence));
    }

    private void startBlock(Operation operation, long entryBytes) throws IOException {
        if (index.blocks() == LocatorLayout.BLOCKS_MAX) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "%s has reached the limit of %,d blocks",
                            file.name(),
                            LocatorLayout.BLOCKS_MAX));
        }
        block.end();
        if (first == null) {
            first = BucketKey.of(operation);
        }
        block.start(
                index.startBlock(operation.bucket(), lastKey.separator()), entryBytes, operation);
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
                        + block.pendingBytes()
                        + keys * KEY_BYTES
                        + index.bytes()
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
        block.end();
        block.drain();
        if (settings.isCold()) {
            // Write the locator and the index in small chunks. Linux caches each write as a unit,
            // so one hot page could otherwise keep megabytes in memory.
            output.useSmallCalls();
        }
        deletions.sort(DeletionsSection.ORDER);
        TableProperties properties =
                new TableTail(output, index, locator)
                        .write(
                                settings,
                                number,
                                tally,
                                first,
                                first == null ? null : lastKey.toBucketKey(),
                                deletions);
        output.flush();
        if (isSynced) {
            file.fsync();
        }
        finished = true;
        return properties;
    }

    @Override
    public void close() throws IOException {
        block.close();
        output.close();
        index.close();
        locator.close();

        try {
            file.close();
        } finally {
            if (!finished) {
                directory.delete(file.name());
            }
        }
    }
}
