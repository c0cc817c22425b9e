package dev.logkv.engine.log.values;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.RecordEncoder;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Writes a {@code .values} file for the values that a flush or compaction relocates. Each value is
 * stored with its key as one record in the log's format. The file is not part of the log's chain,
 * and its sequence numbers only count records; the real ones are in the tables that point to it.
 *
 * <p>The file is durable once {@link #finish} has returned and the directory is synced. Closing an
 * unfinished writer deletes the file. Not thread-safe; engine threads only.
 */
public final class ValueSegmentWriter implements AutoCloseable {

    /** Sequence number of the first record: the lowest valid one. */
    private static final long FIRST_SEQUENCE = 1;

    private static final int PIECE_BYTES = 16 << 10;

    private final Directory directory;
    private final long id;
    private final UUID storeId;
    private final long createdMillis;
    private final StoreFile file;
    private final FileOutput output;
    private final long seed;
    private final CRC32C crc = new CRC32C();
    private final byte[] piece = new byte[PIECE_BYTES];

    private int records;

    /**
     * The buffer for the start of a record, up to the end of its key. The time delta in the
     * record's header is always 0.
     */
    private byte[] preamble = {};

    private boolean finished;

    private ValueSegmentWriter(
            Directory directory, long id, UUID storeId, long createdMillis, StoreFile file) {
        this.directory = directory;
        this.id = id;
        this.storeId = storeId;
        this.createdMillis = createdMillis;
        this.file = file;
        this.output = new FileOutput(file);
        this.seed = RecordEncoder.seed(storeId, id);
    }

    /**
     * Creates the file, which must not exist.
     *
     * @param number a file number, from the same series as those of tables
     */
    public static ValueSegmentWriter create(
            Directory directory, long number, UUID storeId, long nowMillis) throws IOException {
        long id = SegmentId.ofValues(number);
        StoreFile file = directory.create(SegmentFiles.name(id));
        try {
            ValueSegmentWriter writer =
                    new ValueSegmentWriter(directory, id, storeId, nowMillis, file);
            // The header is written last, because it contains the file's length.
            int at = writer.output.reserve(SegmentHeader.BYTES);
            writer.output.buffer().asSlice(at, SegmentHeader.BYTES).fill((byte) 0);
            writer.output.advance(SegmentHeader.BYTES);
            return writer;
        } catch (Throwable failure) {
            file.close();
            directory.delete(file.name());
            throw failure;
        }
    }

    /** Returns the id of the segment. */
    public long id() {
        return id;
    }

    /** Returns the length of the file so far, in bytes. */
    public long bytes() {
        return output.position();
    }

    /**
     * Adds the value of a put.
     *
     * @param operation supplies everything except the value
     * @param values contains the value at {@code valueOffset}
     * @return the offset of the value in this segment
     */
    public long add(Operation operation, MemorySegment values, long valueOffset)
            throws IOException {
        byte kind = OperationKind.whole(operation.kind());
        int preambleBytes =
                RecordFormat.HEADER_BYTES + operation.headerBytes(kind) + operation.keyBytes();
        long recordBytes = (long) preambleBytes + operation.valueBytes();
        long offset = output.position();
        if (preambleBytes > preamble.length) {
            preamble = new byte[2 * preambleBytes];
        }
        Layouts.U32_IN_ARRAY.set(preamble, RecordFormat.LENGTH, (int) recordBytes);
        Layouts.U32_IN_ARRAY.set(preamble, RecordFormat.SEQUENCE_DELTA, records);
        Layouts.U32_IN_ARRAY.set(
                preamble, RecordFormat.DURABLE_DISTANCE, RecordFormat.DURABLE_UNKNOWN);
        operation.writeHeaderAndKey(preamble, RecordFormat.HEADER_BYTES, kind);
        crc.reset();
        crc.update(preamble, RecordFormat.LENGTH, preambleBytes - RecordFormat.LENGTH);
        checksum(values, valueOffset, operation.valueBytes());
        Layouts.U32_IN_ARRAY.set(
                preamble,
                RecordFormat.CHECKSUM,
                RecordEncoder.checksum(crc.getValue(), seed, offset));
        output.append(preamble, 0, preambleBytes);
        output.append(values, valueOffset, operation.valueBytes());
        records++;
        return offset + preambleBytes;
    }

    /**
     * Adds a range to {@link #crc}. The bytes are copied first, because CRC32C over the mapping of
     * a truncated file crashes the JVM.
     */
    private void checksum(MemorySegment bytes, long from, long length) {
        for (long done = 0; done < length; done += PIECE_BYTES) {
            int count = (int) Math.min(length - done, PIECE_BYTES);
            MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, from + done, piece, 0, count);
            crc.update(piece, 0, count);
        }
    }

    /** Writes the buffered bytes and the header, fsyncs the file and returns its length. */
    public long finish() throws IOException {
        output.flush();
        long fileBytes = output.position();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment header = arena.allocate(SegmentHeader.BYTES, Long.BYTES);
            new SegmentHeader(storeId, id, FIRST_SEQUENCE, 0, createdMillis, fileBytes, 0, 0, 0)
                    .write(header);
            file.write(0, header);
        }
        file.fsync();
        finished = true;
        return fileBytes;
    }

    @Override
    public void close() throws IOException {
        output.close();
        try {
            file.close();
        } finally {
            if (!finished) {
                directory.delete(file.name());
            }
        }
    }
}
