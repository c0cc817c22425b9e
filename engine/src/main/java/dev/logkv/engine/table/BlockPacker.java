package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/** Turns a finished block into its compressed form, see {@link PackedBlock}. Not thread-safe. */
final class BlockPacker {
    /**
     * Compression must save at least a block's size divided by this, or the block is stored
     * uncompressed.
     */
    private static final int GAIN_MIN = 8;

    private final BlockCompressor compressor;
    private final Operation operation = new Operation();
    private final byte[] header = new byte[PackedBlock.HEADER_BYTES_MAX];

    // Scratch arrays of equal length.
    private byte[] plain = {};
    private byte[] packed = {};
    private byte[] keys = {};
    private byte[] values = {};

    BlockPacker(BlockCompressor compressor) {
        this.compressor = compressor;
    }

    /**
     * Compresses a block in place, if that is worthwhile.
     *
     * @param start the offset of the block in the buffer
     * @return the new length of the block, or -1 if it is unchanged
     */
    int compress(MemorySegment buffer, long start, int dataBytes, int entries) {
        reserve(dataBytes + entries * Varint.LONG_BYTES_MAX);
        MemorySegment.copy(buffer, Layouts.U8, start, plain, 0, dataBytes);
        int headsBytes = 0;
        int keysBytes = 0;
        int valuesBytes = 0;
        long previous = 0;
        int previousKey = 0;
        int previousKeyEnd = 0;
        int at = 0;
        for (int i = 0; i < entries; i++) {
            long sequence = Varint.readLong(buffer, start + at);
            int head = at + Varint.bytes(sequence);
            operation.at(buffer, start + head);
            int key = (int) (operation.keyOffset() - start);
            int value = key + operation.keyBytes();
            at = (int) (operation.end() - start);
            int differs = Arrays.mismatch(plain, previousKey, previousKeyEnd, plain, key, value);
            int shared = differs < 0 ? value - key : differs;

            headsBytes = Varint.write(packed, headsBytes, PackedBlock.delta(previous, sequence));
            headsBytes = append(head, key, packed, headsBytes);
            keysBytes = append(key + shared, value, keys, Varint.write(keys, keysBytes, shared));
            valuesBytes = append(value, at, values, valuesBytes);
            previous = sequence;
            previousKey = key;
            previousKeyEnd = value;
        }
        int packedBytes = headsBytes + keysBytes + valuesBytes;
        if (packedBytes > IndexLayout.COMPRESSED_BYTES_MAX) {
            return -1;
        }
        System.arraycopy(keys, 0, packed, headsBytes, keysBytes);
        System.arraycopy(values, 0, packed, headsBytes + keysBytes, valuesBytes);
        int compressedBytes = compressor.compress(packed, packedBytes, plain);
        if (compressedBytes < 0) {
            return -1;
        }
        int headerBytes = 0;
        for (int length : new int[] {headsBytes, keysBytes, valuesBytes, compressedBytes}) {
            headerBytes = Varint.write(header, headerBytes, length);
        }
        if (headerBytes + compressedBytes > dataBytes - dataBytes / GAIN_MIN) {
            return -1;
        }
        MemorySegment.copy(header, 0, buffer, Layouts.U8, start, headerBytes);
        MemorySegment.copy(plain, 0, buffer, Layouts.U8, start + headerBytes, compressedBytes);
        return headerBytes + compressedBytes;
    }

    private int append(int from, int end, byte[] target, int to) {
        System.arraycopy(plain, from, target, to, end - from);
        return to + end - from;
    }

    private void reserve(int bytes) {
        if (plain.length < bytes) {
            int length = bytes + bytes / 4;
            plain = new byte[length];
            packed = new byte[length];
            keys = new byte[length];
            values = new byte[length];
        }
    }
}
