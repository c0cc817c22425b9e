package dev.logkv.engine.table.write;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.lz4.Lz4Encoder;
import dev.logkv.engine.table.piece.Column;
import dev.logkv.engine.table.piece.PieceHeader;
import dev.logkv.engine.table.piece.StoredPiece;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides a batch into pieces, and compresses their keys and their values where that is worthwhile.
 * The checksums are not salted yet. Not thread-safe.
 */
final class PiecePacker {

    /** The size that a piece should have in the file. A get copies and verifies that much. */
    private static final int PIECE_BYTES = 448;

    /** A search is linear, so it bounds the entries of a piece too. */
    private static final int ENTRIES_MAX = 96;

    /** About what an entry takes in the columns of its piece. */
    private static final int COLUMNS_BYTES = 3;

    /** Values are compressed only if that saves an eighth. */
    private static final int GAIN_MIN = 8;

    /** LZ4 compresses keys only if that saves a sixth of their piece, since each seek pays. */
    private static final int KEYS_GAIN_MIN = 6;

    /**
     * The pieces of a batch.
     *
     * @param bytes has them at its start
     * @param hasShrunk whether any is compressed
     * @param ends for each piece, the entry after it
     */
    @SuppressWarnings("ArrayRecordComponent") // equals is never called
    record Packed(byte[] bytes, int length, boolean hasShrunk, int[] ends) {}

    private byte[] pieces = {};
    private int filled;
    private int[] ends = {};
    private int count;
    private boolean hasShrunk;

    // The parts of the current piece, and the length of its values.
    private byte[] keys = {};
    private byte[] compressedKeys = {};
    private byte[] values = {};
    private int valuesBytes;
    private long[] savedBytes = {};

    /** The input of the compressor. For LZ4, it has the anchor and then a value. */
    private byte[] input = {};

    /** Sets {@link Batch#packed}, unless the table's writer is past the batch. */
    void pack(Batch batch) {
        Codec codec = batch.codec;
        if (codec == null || codec.retain()) {
            try {
                int[] limits = pack(batch, batch.entries(), codec).ends();
                batch.packed = new Packed(Arrays.copyOf(pieces, filled), filled, hasShrunk, limits);
            } finally {
                if (codec != null) {
                    codec.release();
                }
            }
        }
    }

    /** Packs the first entries of a batch. The result is valid until the next call. */
    Packed pack(Batch batch, int entries, @Nullable Codec codec) {
        reserve(batch);
        filled = 0;
        count = 0;
        hasShrunk = false;
        if (codec != null && codec.compressor() instanceof Lz4 lz4) {
            packEach(batch, entries, new Lz4Encoder(lz4, batch.bytes()), codec.offset());
        } else if (codec == null || !packWhole(batch, entries, codec)) {
            packPlain(batch, 0, entries);
        }
        return new Packed(pieces, filled, hasShrunk, Arrays.copyOf(ends, count));
    }

    private void reserve(Batch batch) {
        int room = Math.max(batch.keys.encodedBytesMax(), batch.bytes()) + Lz4.SLACK_BYTES;
        if (keys.length < room) {
            keys = new byte[room + room / 4];
            compressedKeys = new byte[keys.length];
            values = new byte[keys.length];
            input = new byte[keys.length];
        }
        if (ends.length < batch.entries()) {
            ends = new int[2 * batch.entries()];
            savedBytes = new long[ends.length];
        }
    }

    /** Returns whether a piece of some size ends before an entry. */
    private static boolean endsBefore(Batch batch, int first, int entry, int bytes) {
        // End at the entry that comes closest to the size, if the next is like the earlier ones.
        return entry > first
                && (bytes + bytes / (entry - first) / 2 >= PIECE_BYTES
                        || entry - first == ENTRIES_MAX
                        || Math.max(batch.valueBytes(first), batch.valueBytes(entry))
                                > StoredPiece.LARGE_BYTES);
    }

    private void packPlain(Batch batch, int from, int limit) {
        for (int first = from, end = from; first < limit; first = end) {
            for (int bytes = 0; end < limit && !endsBefore(batch, first, end, bytes); end++) {
                bytes += COLUMNS_BYTES + batch.keys.suffixBytes(end) + batch.valueBytes(end);
            }
            append(batch, first, end, 0, batch.keys.encode(first, end, null, keys), 0, 0);
        }
    }

    /** Makes small pieces, in which each value is compressed by itself. */
    private void packEach(Batch batch, int limit, Lz4Encoder encoder, long dictionary) {
        boolean triesKeys = true;
        for (int first = 0; first < limit; ) {
            int end = compressValues(batch, first, limit, encoder);
            int plainBytes = batch.starts[end] - batch.starts[first];
            boolean shrinks = valuesBytes < plainBytes - plainBytes / GAIN_MIN;
            int keysBytes = batch.keys.encode(first, end, shrinks ? savedBytes : null, keys);
            int keysMax =
                    keysBytes - (keysBytes + (shrinks ? valuesBytes : plainBytes)) / KEYS_GAIN_MIN;
            int compressedBytes =
                    triesKeys ? encoder.encode(keys, 0, keysBytes, compressedKeys, 0, keysMax) : -1;
            triesKeys = compressedBytes >= 0;
            int flags =
                    (shrinks ? PieceHeader.VALUES_COMPRESSED : 0)
                            | (triesKeys ? PieceHeader.KEYS_COMPRESSED : 0);
            append(batch, first, end, flags, keysBytes, compressedBytes, dictionary);
            first = end;
            if (batch.isDoubtful && !hasShrunk) {
                packPlain(batch, first, limit);
                return;
            }
        }
    }

    /** Compresses a piece's values into {@link #values}, and returns the entry after it. */
    private int compressValues(Batch batch, int first, int limit, Lz4Encoder encoder) {
        valuesBytes = 0;
        int anchorBytes = 0;
        int entry = first;
        for (int keysBytes = 0;
                entry < limit && !endsBefore(batch, first, entry, keysBytes + valuesBytes);
                entry++) {
            int length = batch.valueBytes(entry);
            System.arraycopy(batch.values, batch.starts[entry], input, anchorBytes, length);
            int room = valuesBytes + length - 1 + Lz4.SLACK_BYTES;
            int to = anchorBytes + length;
            int end = encoder.encode(input, anchorBytes, to, values, valuesBytes, room);
            if (end < 0 || end - valuesBytes >= length) {
                System.arraycopy(input, anchorBytes, values, valuesBytes, length);
                end = valuesBytes + length;
            }
            savedBytes[entry] = batch.keys.get(Column.VALUE_BYTES, entry) - (end - valuesBytes);
            valuesBytes = end;
            keysBytes += COLUMNS_BYTES + batch.keys.suffixBytes(entry);
            if (entry == first && length <= StoredPiece.ANCHOR_BYTES_MAX) {
                anchorBytes = length;
            }
        }
        return entry;
    }

    /** Makes one piece, and returns false if that would not shrink. */
    private boolean packWhole(Batch batch, int end, Codec codec) {
        BlockCompressor compressor = codec.compressor();
        int keysBytes = batch.keys.encode(0, end, null, keys);
        int plainBytes = batch.starts[end];
        int compressedBytes = compressor.compress(keys, keysBytes, compressedKeys);
        valuesBytes = plainBytes == 0 ? -1 : compressor.compress(batch.values, plainBytes, values);
        int keysGain = compressedBytes < 0 ? 0 : Math.max(0, keysBytes - compressedBytes);
        int valuesGain = valuesBytes < 0 ? 0 : Math.max(0, plainBytes - valuesBytes);
        if (keysGain + valuesGain <= (keysBytes + plainBytes) / GAIN_MIN) {
            return false;
        }
        int flags =
                (keysGain > keysBytes / GAIN_MIN ? PieceHeader.KEYS_COMPRESSED : 0)
                        | (valuesGain > 0 ? PieceHeader.VALUES_COMPRESSED : 0);
        append(batch, 0, end, flags, keysBytes, compressedBytes, codec.offset());
        return true;
    }

    /** Returns the inputs that a compressor of whole pieces gets for a batch. */
    List<byte[]> inputsOf(Batch batch) {
        reserve(batch);
        byte[] encoded = Arrays.copyOf(keys, batch.keys.encode(0, batch.entries(), null, keys));
        int length = Math.min(batch.starts[batch.entries()], TableSettings.BATCH_BYTES / 2);
        return List.of(encoded, Arrays.copyOf(batch.values, length));
    }

    /** Appends a piece, of whose parts the flags say where they are. */
    private void append(
            Batch batch,
            int first,
            int end,
            int flags,
            int keysBytes,
            int compressedBytes,
            long dictionary) {
        boolean hasPlainKeys = (flags & PieceHeader.KEYS_COMPRESSED) == 0;
        boolean hasPlainValues = (flags & PieceHeader.VALUES_COMPRESSED) == 0;
        int storedKeys = hasPlainKeys ? keysBytes : compressedBytes;
        int storedValues = hasPlainValues ? batch.starts[end] - batch.starts[first] : valuesBytes;
        int overhead = PieceHeader.BYTES_MAX + 2 * PieceHeader.CHECKSUM_BYTES;
        int room = filled + overhead + storedKeys + storedValues;
        if (pieces.length < room) {
            pieces = Arrays.copyOf(pieces, room + room / 2);
        }
        int start = filled;
        filled =
                PieceHeader.write(
                        pieces, start, flags, storedKeys, storedValues, dictionary, keysBytes);
        appendPart(start, hasPlainKeys ? keys : compressedKeys, 0, storedKeys);
        if (storedValues > 0) {
            int from = hasPlainValues ? batch.starts[first] : 0;
            appendPart(filled, hasPlainValues ? batch.values : values, from, storedValues);
        }
        hasShrunk |= flags != 0;
        ends[count++] = end;
    }

    private void appendPart(int checkedFrom, byte[] source, int from, int bytes) {
        System.arraycopy(source, from, pieces, filled, bytes);
        filled += bytes;
        Layouts.U32_IN_ARRAY.set(
                pieces, filled, StoredChecksum.of(pieces, checkedFrom, filled - checkedFrom));
        filled += PieceHeader.CHECKSUM_BYTES;
    }
}
