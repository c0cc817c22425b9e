package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.fs.FileOutput;
import java.io.IOException;
import java.util.Arrays;

/** Turns a finished block into its compressed form, see {@link PackedBlock}. Not thread-safe. */
final class BlockPacker {
    /**
     * Compression must save at least a block's size divided by this, or the block is stored
     * uncompressed.
     */
    private static final int GAIN_MIN = 8;

    private final BlockCompressor compressor;
    private final byte[] header = new byte[PackedBlock.HEADER_BYTES_MAX];

    // For each entry: its sequence number, and the offsets of its header, key, value and end.
    private final long[] sequences;
    private final int[] heads;
    private final int[] keyStarts;
    private final int[] valueStarts;
    private final int[] ends;

    // Scratch arrays of equal length.
    private byte[] packed = {};
    private byte[] compressed = {};

    BlockPacker(BlockCompressor compressor, int entriesMax) {
        this.compressor = compressor;
        this.sequences = new long[entriesMax];
        this.heads = new int[entriesMax];
        this.keyStarts = new int[entriesMax];
        this.valueStarts = new int[entriesMax];
        this.ends = new int[entriesMax];
    }

    /** Records where the parts of an entry are, so that the block need not be decoded. */
    void note(int entry, long sequence, int head, int headBytes, int keyBytes, int end) {
        sequences[entry] = sequence;
        heads[entry] = head;
        keyStarts[entry] = head + headBytes;
        valueStarts[entry] = head + headBytes + keyBytes;
        ends[entry] = end;
    }

    /**
     * Writes the compressed form of a block, if that is worthwhile, and returns whether it has.
     *
     * @param plain the entries
     * @param dataBytes their length, including the array of their offsets
     */
    boolean write(byte[] plain, int dataBytes, int entries, FileOutput output) throws IOException {
        reserve(dataBytes + entries * Varint.LONG_BYTES_MAX);
        int headsEnd = packHeads(plain, entries);
        int keysEnd = packKeys(plain, entries, headsEnd);
        int valuesEnd = keysEnd;
        for (int i = 0; i < entries; i++) {
            valuesEnd = append(plain, valueStarts[i], ends[i], valuesEnd);
        }
        int compressedBytes =
                valuesEnd > IndexLayout.COMPRESSED_BYTES_MAX
                        ? -1
                        : compressor.compress(packed, valuesEnd, compressed);
        if (compressedBytes < 0) {
            return false;
        }
        int headerBytes = 0;
        for (int length :
                new int[] {headsEnd, keysEnd - headsEnd, valuesEnd - keysEnd, compressedBytes}) {
            headerBytes = Varint.write(header, headerBytes, length);
        }
        if (headerBytes + compressedBytes > dataBytes - dataBytes / GAIN_MIN) {
            return false;
        }
        output.append(header, 0, headerBytes);
        output.append(compressed, 0, compressedBytes);
        return true;
    }

    private int packHeads(byte[] plain, int entries) {
        int to = 0;
        for (int i = 0; i < entries; i++) {
            to =
                    Varint.write(
                            packed,
                            to,
                            PackedBlock.delta(i == 0 ? 0 : sequences[i - 1], sequences[i]));
            to = append(plain, heads[i], keyStarts[i], to);
        }
        return to;
    }

    private int packKeys(byte[] plain, int entries, int start) {
        int to = start;
        int previous = 0;
        int previousEnd = 0;
        for (int i = 0; i < entries; i++) {
            int key = keyStarts[i];
            int end = valueStarts[i];
            int differs = Arrays.mismatch(plain, previous, previousEnd, plain, key, end);
            int shared = differs < 0 ? end - key : differs;
            to = append(plain, key + shared, end, Varint.write(packed, to, shared));
            previous = key;
            previousEnd = end;
        }
        return to;
    }

    private int append(byte[] plain, int from, int end, int to) {
        System.arraycopy(plain, from, packed, to, end - from);
        return to + end - from;
    }

    private void reserve(int bytes) {
        if (packed.length < bytes) {
            packed = new byte[bytes + bytes / 4];
            compressed = new byte[packed.length];
        }
    }
}
