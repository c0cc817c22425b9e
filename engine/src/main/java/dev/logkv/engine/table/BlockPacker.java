package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.SharedDictionary;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.Varint;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Turns a finished block into its compressed form, see {@link PackedBlock}. Not thread-safe. */
final class BlockPacker implements CompressionQueue.Packer {
    /**
     * Compression must save at least 1/8 of a block's size, or the block is stored uncompressed.
     */
    private static final int GAIN_MIN = 8;

    private final BlockCompressor compressor;
    private final boolean namesDictionary;
    private final byte[] header = new byte[PackedHeader.BYTES_MAX];

    // Scratch arrays of equal length.
    private byte[] packed = {};
    private byte[] compressed = {};

    // The ends of the first two columns in the packed bytes.
    private int headersEnd;
    private int keysEnd;

    /**
     * @param version the table's format version
     */
    BlockPacker(BlockCompressor compressor, int version) {
        this.namesDictionary = version >= TableHeader.WITH_DICTIONARIES;
        this.compressor = compressor;
    }

    /**
     * Returns a block as it is stored: compressed, if that is worthwhile.
     *
     * @param dictionary null for none; the caller holds a reference to it
     */
    byte[] stored(PlainBlock block, @Nullable BlockDictionary dictionary) {
        int dataBytes = block.dataBytes();
        if (block.isNegligible()) {
            return block.uncompressed();
        }
        int valuesEnd = packColumns(block);
        BlockCompressor algorithm =
                dictionary == null ? compressor : dictionary.loaded().compressor();
        int compressedBytes =
                valuesEnd > IndexLayout.COMPRESSED_BYTES_MAX
                        ? -1
                        : algorithm.compress(packed, valuesEnd, compressed);
        if (compressedBytes < 0) {
            return block.uncompressed();
        }
        long named = dictionary == null ? PackedHeader.NO_DICTIONARY : dictionary.offset();
        int headerBytes = namesDictionary ? Varint.write(header, 0, named) : 0;
        for (int length :
                new int[] {
                    headersEnd, keysEnd - headersEnd, valuesEnd - keysEnd, compressedBytes
                }) {
            headerBytes = Varint.write(header, headerBytes, length);
        }
        if (headerBytes + compressedBytes > dataBytes - Math.max(1, dataBytes / GAIN_MIN)) {
            return block.uncompressed();
        }
        byte[] stored = Arrays.copyOf(header, headerBytes + compressedBytes);
        System.arraycopy(compressed, 0, stored, headerBytes, compressedBytes);
        return stored;
    }

    /** Returns the compressor's input for a block. */
    byte[] packed(PlainBlock block) {
        int length = packColumns(block); // first, as it may replace the array
        return Arrays.copyOf(packed, length);
    }

    /** Packs a block into {@link #packed}, and returns the length. */
    private int packColumns(PlainBlock block) {
        reserve(block.dataBytes() + block.entries * Varint.LONG_BYTES_MAX);
        headersEnd = packHeaders(block);
        keysEnd = packKeys(block, headersEnd);
        int valuesEnd = keysEnd;
        for (int i = 0; i < block.entries; i++) {
            valuesEnd = append(block.bytes, block.values[i], block.ends[i], valuesEnd);
        }
        return valuesEnd;
    }

    private int packHeaders(PlainBlock block) {
        int to = 0;
        long previous = 0;
        for (int i = 0; i < block.entries; i++) {
            to = Varint.write(packed, to, PackedBlock.delta(previous, block.sequences[i]));
            to = append(block.bytes, block.headers[i], block.keys[i], to);
            previous = block.sequences[i];
        }
        return to;
    }

    private int packKeys(PlainBlock block, int start) {
        byte[] plain = block.bytes;
        int to = start;
        int previous = 0;
        int previousEnd = 0;
        for (int i = 0; i < block.entries; i++) {
            int key = block.keys[i];
            int end = block.values[i];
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

    @Override
    public void pack(PlainBlock block, boolean compresses) {
        BlockDictionary dictionary = block.dictionary;
        if (!compresses || dictionary == null) {
            publish(block, compresses ? stored(block, null) : block.uncompressed());
        } else if (dictionary.loaded().retain()) { // fails if the writer is past the block
            try (SharedDictionary ignored = dictionary.loaded()) {
                publish(block, stored(block, dictionary));
            }
        }
    }

    static void publish(PlainBlock block, byte[] stored) {
        block.setStored(stored, stored.length, stored.length < block.dataBytes());
    }
}
