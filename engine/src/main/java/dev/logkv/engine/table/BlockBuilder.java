package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.fs.FileOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the data blocks of a table. A block is built in the output's buffer, and compressed in
 * place when it ends. Not thread-safe.
 */
final class BlockBuilder implements AutoCloseable {

    /** A get steps through the entries of a packed block, so their number is limited too. */
    private static final int PACKED_ENTRIES_MAX = 48;

    private final FileOutput output;
    private final IndexBuilder index;
    private final @Nullable BlockPacker packer;
    private final byte compression;
    private final int blockBytes;
    private final GrowingMemory offsets = new GrowingMemory(16 << 10);

    private int entries;

    BlockBuilder(FileOutput output, IndexBuilder index, TableSettings settings) {
        this.output = output;
        this.index = index;
        BlockCompressor compressor = settings.compressor();
        this.packer = compressor == null ? null : new BlockPacker(compressor);
        this.compression = settings.compression();
        this.blockBytes = settings.blockBytes();
    }

    /**
     * Returns whether the next entry needs a new block, because the current one is full or there is
     * none.
     */
    boolean needsNewBlock(long entryBytes) {
        return entries == 0
                || (packer != null && entries == PACKED_ENTRIES_MAX)
                || output.sectionBytes() + entryBytes > blockBytes;
    }

    /**
     * Starts a block, which must already have been added to the index.
     *
     * @param entryBytes the length of its first entry
     */
    void start(long entryBytes) throws IOException {
        if (packer != null) { // keep the block and its offsets in the buffer
            long most = Math.max(entryBytes + EntryLayout.OFFSET_BYTES, 2L * blockBytes);
            output.reserve((int) Math.min(most, IndexLayout.COMPRESSED_BYTES_MAX));
        }
        output.startSection();
    }

    /** Begins an entry, and returns its offset in the block. */
    int startEntry() {
        int offset = (int) output.sectionBytes();
        long at = offsets.extend(EntryLayout.OFFSET_BYTES);
        offsets.bytes().set(Layouts.U16, at, (short) offset);
        entries++;
        return offset;
    }

    /** Ends the current block, if there is one. */
    void end() throws IOException {
        if (entries == 0) {
            return;
        }
        output.append(offsets.bytes(), 0, offsets.size());
        long dataBytes = output.sectionBytes();
        long offset = output.position() - dataBytes;
        boolean isCompressed = compress(dataBytes);
        index.endBlock(
                offset,
                (int) output.sectionBytes(),
                (int) dataBytes,
                output.checksum(),
                entries,
                isCompressed ? compression : 0);
        offsets.clear();
        entries = 0;
    }

    private boolean compress(long dataBytes) {
        if (packer == null || dataBytes > IndexLayout.COMPRESSED_BYTES_MAX) {
            return false;
        }
        int stored =
                packer.compress(
                        output.buffer(), output.sectionInBuffer(), (int) dataBytes, entries);
        if (stored >= 0) {
            output.shortenSection(stored);
        }
        return stored >= 0;
    }

    @Override
    public void close() {
        offsets.close();
    }
}
