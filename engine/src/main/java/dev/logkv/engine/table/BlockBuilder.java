package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.ValuePointer;
import dev.logkv.engine.fs.FileOutput;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Writes the data blocks of a table. A block is built in an array, and then checksummed, compressed
 * and copied as a whole. Only a value that is too large for that goes straight to the output. Not
 * thread-safe.
 */
final class BlockBuilder {

    /** A get steps through the entries of a packed block, so their number is limited too. */
    private static final int PACKED_ENTRIES_MAX = 48;

    private final FileOutput output;
    private final IndexBuilder index;
    private final @Nullable BlockPacker packer;
    private final byte compression;
    private final int blockBytes;
    private final int entriesMax;

    /** The offsets of the entries, as they are stored. */
    private final byte[] offsets;

    /** The part of the block that is not in the output yet. */
    private byte[] bytes;

    private int filled;

    /** The length of the block's entries, of which an oversized one is not in {@link #bytes}. */
    private long entriesBytes;

    private int entries;

    BlockBuilder(FileOutput output, IndexBuilder index, TableSettings settings) {
        this.output = output;
        this.index = index;
        BlockCompressor compressor = settings.compressor();
        this.packer = compressor == null ? null : new BlockPacker(compressor, PACKED_ENTRIES_MAX);
        this.compression = settings.compression();
        this.blockBytes = settings.blockBytes();
        this.entriesMax =
                compressor == null ? blockBytes / Operation.BYTES_MIN : PACKED_ENTRIES_MAX;
        this.offsets = new byte[entriesMax * EntryLayout.OFFSET_BYTES];
        this.bytes = new byte[blockBytes];
    }

    /**
     * Returns whether the next entry needs a new block, because the current one is full or there is
     * none.
     */
    boolean needsNewBlock(long entryBytes) {
        return entries == 0 || entries == entriesMax || entriesBytes + entryBytes > blockBytes;
    }

    /** Returns the bytes of the current block that are not in the output yet. */
    int pendingBytes() {
        return filled;
    }

    /**
     * Starts a block, which must already have been added to the index.
     *
     * @param entryBytes the length of its first entry
     * @param keyBytes the length of that entry's key
     */
    void start(long entryBytes, int keyBytes) {
        boolean isPacked = packer != null && entryBytes <= IndexLayout.COMPRESSED_BYTES_MAX;
        int needed =
                isPacked
                        ? (int) entryBytes
                        : Varint.LONG_BYTES_MAX
                                + Operation.HEAD_BYTES_MAX
                                + keyBytes
                                + ValuePointer.BYTES;
        if (needed > bytes.length) {
            bytes = new byte[needed];
        }
        output.startSection();
    }

    /**
     * Begins an entry with its sequence number, and returns its offset in the block. The caller
     * then appends the operation.
     */
    int startEntry(long sequence, int headBytes, int keyBytes, long entryBytes) {
        int offset = filled;
        offsets[entries * EntryLayout.OFFSET_BYTES] = (byte) offset;
        offsets[entries * EntryLayout.OFFSET_BYTES + 1] = (byte) (offset >>> Byte.SIZE);
        filled = Varint.write(bytes, offset, sequence);
        entriesBytes += entryBytes;
        if (packer != null) {
            packer.note(entries, sequence, filled, headBytes, keyBytes, (int) entriesBytes);
        }
        entries++;
        return offset;
    }

    /** Appends the header, with the given kind, and the key of an operation. */
    void appendHead(Operation operation, byte kind) {
        filled = operation.writeHead(bytes, filled, kind);
    }

    void appendPointer(long segment, long offset, int checksum) {
        ValuePointer.write(bytes, filled, segment, offset, checksum);
        filled += ValuePointer.BYTES;
    }

    /** Appends the rest of an entry. */
    void append(MemorySegment source, long from, long count) throws IOException {
        if (count <= bytes.length - filled) {
            Bytes.copy(source, from, bytes, filled, (int) count);
            filled += (int) count;
        } else {
            output.append(bytes, 0, filled);
            output.append(source, from, count);
            filled = 0;
        }
    }

    /** Ends the current block, if there is one. */
    void end() throws IOException {
        if (entries == 0) {
            return;
        }
        int dataBytes = (int) entriesBytes + entries * EntryLayout.OFFSET_BYTES;
        boolean isCompressed =
                packer != null
                        && dataBytes <= IndexLayout.COMPRESSED_BYTES_MAX
                        && packer.write(bytes, dataBytes, entries, output);
        if (!isCompressed) {
            output.append(bytes, 0, filled);
            output.append(offsets, 0, entries * EntryLayout.OFFSET_BYTES);
        }
        index.endBlock(
                output.position() - output.sectionBytes(),
                (int) output.sectionBytes(),
                dataBytes,
                output.checksum(),
                entries,
                isCompressed ? compression : 0);
        filled = 0;
        entriesBytes = 0;
        entries = 0;
    }
}
