package dev.logkv.engine.table.legacy;

import dev.logkv.LogKV;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.table.piece.PieceHeader;

/**
 * The header of a piece of version 4, which has a few rows. Its offsets count from the start of the
 * piece.
 *
 * <pre>
 * piece := flags u8, payload bytes varint, [plain bytes varint, dictionary varlong],
 *          payload, checksum u32
 * </pre>
 *
 * @param plainBytes the length of the rows
 */
record RowPieceHeader(int flags, int payload, int payloadEnd, int plainBytes, long dictionary) {
    static final int BYTES_MAX = 1 + 2 * Varint.BYTES_MAX + Varint.LONG_BYTES_MAX;

    // The flags, beside the number of rows.
    private static final int COMPRESSED = 0x80;
    private static final int LAST = 0x40;
    private static final int ENTRIES = 0x3f;

    /**
     * @throws IllegalArgumentException unless it describes a piece of at most some length
     */
    static RowPieceHeader parse(byte[] bytes, int start, long bytesMax) {
        Numbers in = new Numbers(bytes, start);
        int flags = in.nextByte() & 0xff;
        boolean isCompressed = (flags & COMPRESSED) != 0;
        int payloadBytes =
                in.next(isCompressed ? PieceHeader.COMPRESSED_BYTES_MAX : LogKV.BATCH_BYTES_MAX);
        int plainBytes = isCompressed ? in.next(PieceHeader.COMPRESSED_BYTES_MAX) : payloadBytes;
        long dictionary = isCompressed ? in.next() : 0;
        int payload = in.at - start;
        var header =
                new RowPieceHeader(flags, payload, payload + payloadBytes, plainBytes, dictionary);
        Numbers.require(header.entries() > 0 && payloadBytes > 0 && header.bytes() <= bytesMax);
        return header;
    }

    int entries() {
        return flags & ENTRIES;
    }

    boolean isCompressed() {
        return (flags & COMPRESSED) != 0;
    }

    /** Returns whether this piece ends its block. */
    boolean isLast() {
        return (flags & LAST) != 0;
    }

    int bytes() {
        return payloadEnd + Integer.BYTES;
    }
}
