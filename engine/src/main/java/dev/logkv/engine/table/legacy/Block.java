package dev.logkv.engine.table.legacy;

import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.piece.PieceHeader;

/**
 * The descriptor of a block: a few kilobytes of rows with one checksum.
 *
 * @param dataBytes the length of the rows, plus two for each
 * @param compression the id of the compressor, or 0 if the block is not compressed
 */
record Block(
        long offset, int storedBytes, int dataBytes, int checksum, int entries, byte compression) {

    /** Before version 4, the rows of an uncompressed block are followed by an offset for each. */
    static final int OFFSET_BYTES = 2;

    // The first format version with each feature.
    static final int PACKED = 2;
    static final int WITH_DICTIONARIES = 3;
    static final int IN_PIECES = 4;

    long end() {
        return offset + storedBytes;
    }

    int rowsBytes() {
        return dataBytes - entries * OFFSET_BYTES;
    }

    /** Returns whether the block ends at or before an offset, and has consistent lengths. */
    boolean isPlausible(long limit) {
        return offset >= TableHeader.BYTES
                && storedBytes > 0
                && storedBytes <= limit - offset
                && (compression == 0
                        ? dataBytes == storedBytes
                        : Math.max(dataBytes, storedBytes) <= PieceHeader.COMPRESSED_BYTES_MAX)
                && entries > 0
                && dataBytes > entries * OFFSET_BYTES;
    }
}
