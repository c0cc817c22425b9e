package dev.logkv.engine.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A data block before its compression. One thread fills it; after that, any thread may compress it.
 */
final class PlainBlock {

    /**
     * The maximum number of entries in a compressed block. It is small because a lookup searches
     * them linearly.
     */
    static final int ENTRIES_MAX = 48;

    /** The entries, without the array of their offsets. */
    final byte[] bytes;

    // For each entry: its sequence number, and the offsets of its header, key, value and end.
    final long[] sequences = new long[ENTRIES_MAX];
    final int[] headers = new int[ENTRIES_MAX];
    final int[] keys = new int[ENTRIES_MAX];
    final int[] values = new int[ENTRIES_MAX];
    final int[] ends = new int[ENTRIES_MAX];

    int entries;

    /** The total length of the values in the value log that the entries point to. */
    long separatedBytes;

    /** The offset of the block's separator in the index. */
    final long separator;

    /**
     * The bytes to write to the file, or null until compression has run. They are compressed if
     * they are shorter than {@link #dataBytes}.
     */
    volatile byte @Nullable [] stored;

    /** The dictionary to compress with, or null. Set before the block is queued. */
    @Nullable BlockDictionary dictionary;

    PlainBlock(byte[] bytes, long separator) {
        this.bytes = bytes;
        this.separator = separator;
    }

    /** Records where the parts of the next entry are, so that the block need not be decoded. */
    void note(long sequence, int header, int headerBytes, int keyBytes, int end) {
        sequences[entries] = sequence;
        headers[entries] = header;
        keys[entries] = header + headerBytes;
        values[entries] = header + headerBytes + keyBytes;
        ends[entries++] = end;
    }

    int entriesBytes() {
        return ends[entries - 1];
    }

    /** Returns the length of the entries and of the array of their offsets. */
    int dataBytes() {
        return entriesBytes() + entries * EntryLayout.OFFSET_BYTES;
    }

    /** Returns the block as it is stored without compression. */
    byte[] uncompressed() {
        byte[] data = Arrays.copyOf(bytes, dataBytes());
        for (int i = 0; i < entries; i++) {
            EntryLayout.writeOffset(data, entriesBytes(), i, i == 0 ? 0 : ends[i - 1]);
        }
        return data;
    }
}
