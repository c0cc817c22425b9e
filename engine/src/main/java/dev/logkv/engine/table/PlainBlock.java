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

    private static final int POINTERS_PART = 32;

    /** The entries, without the array of their offsets. */
    byte[] bytes = {};

    // For each entry: its sequence number, and the offsets of its header, key, value and end.
    final long[] sequences = new long[ENTRIES_MAX];
    final int[] headers = new int[ENTRIES_MAX];
    final int[] keys = new int[ENTRIES_MAX];
    final int[] values = new int[ENTRIES_MAX];
    final int[] ends = new int[ENTRIES_MAX];

    int entries;

    /** In version 4, the hash of each entry that is the newest version of its key. */
    final long[] hashes = new long[ENTRIES_MAX];

    /** A bit for each entry that has such a hash. */
    long located;

    /** The bucket of the first entry. */
    int bucket;

    /**
     * The LZ4 dictionary for the pieces of this block, in table format 4. Null until {@link
     * DictionarySampler} assigns one, and in a table without compression.
     */
    @Nullable PieceDictionary pieceDictionary;

    /** Whether {@link #stored} is compressed. It is set first. */
    boolean isCompressed;

    /**
     * How many bytes of {@link #stored} are valid. Set before that volatile field, so a thread that
     * sees the array also sees this length.
     */
    int storedBytes;

    /** Whether the block is stored without an attempt to compress it. */
    boolean isUntried;

    /** The total length of the values in the value log that the entries point to. */
    long separatedBytes;

    /** The offset of the block's separator in the index. */
    long separator;

    /**
     * The block as it is written to the file, compressed or not. Only the first {@link
     * #storedBytes} bytes count. Null until a {@link CompressionQueue.Packer} has computed them.
     */
    volatile byte @Nullable [] stored;

    /** The dictionary to compress with, or null. Set before the block is queued. */
    @Nullable BlockDictionary dictionary;

    /**
     * Resets this object for a new block, whose entries go into {@code bytes}. An object that a
     * helper thread has seen must not be reset, because that thread may still pack it.
     */
    void start(byte[] bytes, long separator, int bucket) {
        this.bucket = bucket;
        this.bytes = bytes;
        this.separator = separator;
        entries = 0;
        located = 0;
        separatedBytes = 0;
        isUntried = false;
        stored = null;
        dictionary = null;
        pieceDictionary = null;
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

    /** Returns the offset of an entry, or the end of the entries for their count. */
    int start(int entry) {
        return entry == 0 ? 0 : ends[entry - 1];
    }

    /**
     * Returns whether compression is pointless, because the block is tiny beside the values that it
     * points to.
     */
    boolean isNegligible() {
        return dataBytes() < separatedBytes / POINTERS_PART;
    }

    /**
     * Hands the packed block to the table's writer, which writes the first {@code length} bytes of
     * {@code result} to the file.
     */
    void setStored(byte[] result, int length, boolean compressed) {
        storedBytes = length;
        isCompressed = compressed;
        stored = result;
    }
}
