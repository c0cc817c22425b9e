package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.table.lz4.Lz4Encoder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Divides a block of version 4 into {@linkplain Piece pieces}, and compresses those that shrink.
 * Their checksums are not salted yet. Not thread-safe.
 */
final class PiecePacker implements CompressionQueue.Packer {

    /**
     * The size that a compressed piece should have in the file. A get copies and verifies that
     * much.
     */
    private static final int STORED_BYTES = 256;

    /**
     * The most entry bytes in a compressed piece of several entries. A get decompresses half of
     * them.
     */
    private static final int PLAIN_BYTES_MAX = 1024;

    /** The same for an uncompressed piece. */
    private static final int UNCOMPRESSED_BYTES_MAX = 352;

    /** A piece is compressed only if that saves an eighth. */
    private static final int GAIN_MIN = 8;

    private static final int OVERHEAD_MAX = Piece.HEADER_BYTES_MAX + Piece.CHECKSUM_BYTES;

    private byte[] stored = {};
    private byte[] compressed = {};
    private int filled;
    private boolean isCompressed;

    @Override
    public void pack(PlainBlock block, boolean compresses) {
        fill(block, compresses && !block.isNegligible() ? block.pieceDictionary : null);
        block.setStored(compresses ? Arrays.copyOf(stored, filled) : stored, filled, isCompressed);
    }

    /** Returns the size that a block would have with a dictionary. */
    int storedBytes(PlainBlock block, PieceDictionary dictionary) {
        fill(block, dictionary);
        return filled;
    }

    /** Returns whether the latest block had a piece that shrank. */
    boolean hasCompressed() {
        return isCompressed;
    }

    private void fill(PlainBlock block, @Nullable PieceDictionary dictionary) {
        int room = block.entriesBytes() + block.entries * OVERHEAD_MAX;
        if (stored.length < room) {
            stored = new byte[room + room / 4];
            compressed = new byte[stored.length];
        }
        filled = 0;
        isCompressed = false;
        if (dictionary == null) {
            addUncompressed(block, 0, block.entries);
            return;
        }
        var encoder = new Lz4Encoder(dictionary.index(), block.bytes);
        for (int first = 0; first < block.entries; ) {
            // Expect the ratio of the block's earlier pieces, and a good one for the first.
            long expected =
                    first == 0
                            ? PLAIN_BYTES_MAX
                            : (long) STORED_BYTES * block.start(first) / filled;
            int end =
                    endOfPiece(
                            block,
                            first,
                            block.entries,
                            Math.clamp(expected, UNCOMPRESSED_BYTES_MAX, PLAIN_BYTES_MAX));
            if (!addCompressed(block, first, end, encoder, dictionary.offset())) {
                addUncompressed(block, first, end);
            }
            first = end;
        }
    }

    /** Returns the entry after a piece that has at least one entry. */
    private static int endOfPiece(PlainBlock block, int first, int limit, int bytesMax) {
        int end = first + 1;
        while (end < limit && block.ends[end] - block.start(first) <= bytesMax) {
            end++;
        }
        return end;
    }

    private boolean addCompressed(
            PlainBlock block, int first, int end, Lz4Encoder encoder, long dictionary) {
        int from = block.start(first);
        int plainBytes = block.start(end) - from;
        int bytes =
                encoder.encode(
                        from, from + plainBytes, compressed, 0, plainBytes - plainBytes / GAIN_MIN);
        if (bytes < 0) {
            return false;
        }
        append(
                Piece.writeHeader(
                        stored,
                        filled,
                        end - first,
                        end == block.entries,
                        bytes,
                        plainBytes,
                        dictionary),
                compressed,
                0,
                bytes);
        isCompressed = true;
        return true;
    }

    private void addUncompressed(PlainBlock block, int from, int limit) {
        for (int first = from; first < limit; ) {
            int end = endOfPiece(block, first, limit, UNCOMPRESSED_BYTES_MAX);
            int bytes = block.start(end) - block.start(first);
            append(
                    Piece.writeHeader(stored, filled, end - first, end == block.entries, bytes),
                    block.bytes,
                    block.start(first),
                    bytes);
            first = end;
        }
    }

    /** Completes the piece whose header ends at an offset. */
    private void append(int payload, byte[] source, int from, int bytes) {
        System.arraycopy(source, from, stored, payload, bytes);
        Layouts.U32_IN_ARRAY.set(
                stored, payload + bytes, Piece.crc(stored, filled, payload + bytes));
        filled = payload + bytes + Piece.CHECKSUM_BYTES;
    }

    /** Salts the checksums of a packed block, and enters its keys into the locator. */
    static CompressionQueue.Placement placement(long table, LocatorBuilder locator) {
        return (block, stored, offset) -> {
            int entry = 0;
            for (int at = 0; at < block.storedBytes; ) {
                Piece piece = new Piece(stored, at);
                Layouts.U32_IN_ARRAY.set(
                        stored,
                        piece.payloadEnd,
                        piece.storedChecksum(stored) ^ Piece.salt(table, offset + at));
                for (int end = entry + piece.entries(); entry < end; entry++) {
                    if ((block.located >>> entry & 1) != 0) {
                        locator.add(block.hashes[entry], offset + at);
                    }
                }
                at = piece.end();
            }
        };
    }
}
