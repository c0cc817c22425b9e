package dev.logkv.engine.table;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a compressed block of format version 2 or 3. Its entries are <i>packed</i> before
 * compression: their parts are grouped by kind, and each key omits the prefix that it shares with
 * the previous one. A lookup searches that form directly, and decompresses it only up to its entry.
 * A cursor {@linkplain #unpack unpacks} it.
 *
 * <pre>
 * stored := {@link PackedHeader}, compress(packed)
 * packed := header for each entry, key for each entry, value or value pointer for each entry
 * header := sequence delta varlong, the operation's header
 * key    := shared bytes varint, the remaining bytes
 * </pre>
 *
 * An instance can be searched or unpacked only once. Malformed input causes a {@link
 * RuntimeException}.
 */
final class PackedBlock {

    /** How far decompression runs ahead, so that it is not resumed for every key. */
    private static final int STEP_BYTES = 128;

    /**
     * The size of the prefix of the {@link #decompressed} form, which holds the end offsets of the
     * headers, the keys and the values.
     */
    private static final int ENDS_BYTES = 3 * Integer.BYTES;

    /** The packed bytes. */
    private final byte[] bytes;

    /** The index of the next number to read. */
    private int at;

    private final int headersEnd;
    private final int keysEnd;
    private final int valuesEnd;
    private final IntUnaryOperator decompression;

    /** The number of packed bytes that are decompressed so far. */
    private int available;

    // The current entry. The next entry's header, key suffix and value start at headerEnd,
    // suffixEnd and valueEnd.
    private long sequence;
    private int header;
    private int headerEnd;
    private int bucket;
    private int keyBytes;
    private int sharedBytes;
    private int suffix;
    private int suffixEnd;
    private int value;
    private int valueEnd;

    /**
     * The size of a block in its unpacked form.
     *
     * @param dataBytes includes the array of entry offsets
     */
    record Size(int entries, int dataBytes) {}

    /** Thrown for bytes that are not a valid block. */
    static final class Malformed extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        Malformed(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Starts to decompress a block. One with a dictionary is decompressed completely, so that the
     * caller can release the dictionary.
     *
     * @param stored the block; overwritten
     * @param scratch holds the packed bytes, if they fit; no result refers to it
     * @throws Malformed if the block is invalid
     */
    PackedBlock(PackedHeader lengths, byte[] stored, BlockCompressor compressor, byte[] scratch) {
        require(lengths.storedBytes() == stored.length);
        headersEnd = lengths.headersEnd();
        keysEnd = lengths.keysEnd();
        valuesEnd = lengths.valuesEnd();
        suffixEnd = headersEnd;
        valueEnd = keysEnd;
        int compressedBytes = lengths.compressedBytes();
        System.arraycopy(stored, lengths.bytes(), stored, 0, compressedBytes);
        bytes = valuesEnd <= scratch.length ? scratch : new byte[valuesEnd];
        try {
            if (lengths.hasDictionary()) {
                compressor.decompress(stored, compressedBytes, bytes, valuesEnd);
                available = valuesEnd;
                decompression = IntUnaryOperator.identity();
            } else {
                decompression =
                        compressor.decompressOnDemand(stored, compressedBytes, bytes, valuesEnd);
            }
        } catch (RuntimeException e) {
            throw new Malformed(e.toString(), e);
        }
    }

    /** Reads the {@link #decompressed} form of a block, which other bytes may follow. */
    PackedBlock(byte[] decompressed) {
        ByteBuffer ends = ByteBuffer.wrap(decompressed);
        bytes = decompressed;
        headersEnd = ENDS_BYTES + ends.getInt();
        keysEnd = ENDS_BYTES + ends.getInt();
        valuesEnd = ENDS_BYTES + ends.getInt();
        decompression = IntUnaryOperator.identity();
        available = valuesEnd;
        headerEnd = ENDS_BYTES;
        suffixEnd = headersEnd;
        valueEnd = keysEnd;
    }

    /** Returns whether all of the block is decompressed already. */
    boolean isDecompressed() {
        return available == valuesEnd;
    }

    int decompressedBytes() {
        return ENDS_BYTES + valuesEnd;
    }

    /** Decompresses all of a stored block, and returns it in the form for the block cache. */
    byte[] decompressed() {
        need(valuesEnd);
        return ByteBuffer.allocate(decompressedBytes())
                .putInt(headersEnd)
                .putInt(keysEnd)
                .putInt(valuesEnd)
                .put(bytes, 0, valuesEnd)
                .array();
    }

    /**
     * Zigzag-encodes the difference of two sequence numbers, modulo 2^63, so that a small
     * difference of either sign makes a short varint.
     */
    static long delta(long previous, long sequence) {
        long difference = (sequence - previous) << 1 >> 1;
        return ((difference << 1) ^ (difference >> (Long.SIZE - 1))) & Long.MAX_VALUE;
    }

    /** See {@link BlockLookup#search}. */
    long search(int wantedBucket, byte[] key, long sequenceMax, Operation view) {
        long result = BlockLookup.OTHER_KEY;
        int matched = 0; // the length of the prefix that the current key shares with the wanted one
        while (next()) {
            if (sharedBytes <= matched) {
                matched = sharedBytes + matching(key);
            }
            if (matched == key.length && keyBytes == key.length && bucket == wantedBucket) {
                if (sequence <= sequenceMax) {
                    assemble(key, view);
                    return sequence;
                }
                result = Table.ABSENT;
            }
        }
        return result;
    }

    /** Returns how many bytes of the current suffix equal those of a key. */
    private int matching(byte[] key) {
        int limit = Math.min(keyBytes, key.length) - sharedBytes;
        int count = 0;
        while (count < limit && bytes[suffix + count] == key[sharedBytes + count]) {
            count++;
        }
        return count;
    }

    /** Positions the view at a copy of the current operation. */
    private void assemble(byte[] key, Operation view) {
        need(valueEnd);
        byte[] copy = new byte[headerEnd - header + key.length + valueEnd - value];
        int keyStart = append(header, headerEnd, copy, 0);
        System.arraycopy(key, 0, copy, keyStart, key.length);
        append(value, valueEnd, copy, keyStart + key.length);
        MemorySegment operation = MemorySegment.ofArray(copy).asReadOnly();
        require(Operation.tabledEndChecked(operation, 0, copy.length) == copy.length);
        view.at(operation, 0);
    }

    /** Returns the first entry, without its value. */
    LargeEntries.Entry firstEntry() {
        require(next());
        byte[] copy = new byte[headerEnd - header + keyBytes];
        append(suffix, suffixEnd, copy, append(header, headerEnd, copy, 0));
        MemorySegment operation = MemorySegment.ofArray(copy);
        long end = (long) copy.length + valueEnd - value;
        require(Operation.tabledEndChecked(operation, 0, end) == end); // reads only the header
        Operation first = new Operation().at(operation, 0);
        return new LargeEntries.Entry(sequence, first);
    }

    /**
     * Decompresses at least the first {@code end} packed bytes, or all of them if there are fewer.
     */
    private void need(int end) {
        if (end > available && available < valuesEnd) {
            available = decompression.applyAsInt(Math.min(end + STEP_BYTES, valuesEnd));
        }
    }

    /**
     * Returns the block in the {@linkplain EntryLayout plain layout}. The entries of the result are
     * not validated.
     */
    byte[] unpack(int entries, int dataBytes) {
        need(valuesEnd);
        byte[] plain = new byte[dataBytes];
        int entriesEnd = dataBytes - entries * EntryLayout.OFFSET_BYTES;
        int offsets = entriesEnd;
        int to = 0;
        int previousKey = 0;
        while (next()) {
            plain[offsets++] = (byte) to;
            plain[offsets++] = (byte) (to >>> Byte.SIZE);
            to = Varint.write(plain, to, sequence);
            int key = append(header, headerEnd, plain, to);
            System.arraycopy(plain, previousKey, plain, key, sharedBytes);
            to = append(suffix, suffixEnd, plain, key + sharedBytes);
            to = append(value, valueEnd, plain, to);
            previousKey = key;
        }
        require(to == entriesEnd && offsets == dataBytes);
        return plain;
    }

    private int append(int from, int end, byte[] plain, int to) {
        System.arraycopy(bytes, from, plain, to, end - from);
        return to + end - from;
    }

    /** Counts the entries and their bytes, for a block that has lost its descriptor. */
    Size size() {
        need(valuesEnd);
        int entries = 0;
        int dataBytes = 0;
        while (next()) {
            entries++;
            dataBytes += Varint.bytes(sequence) + EntryLayout.OFFSET_BYTES;
            dataBytes += headerEnd - header + keyBytes + valueEnd - value;
            require(dataBytes <= IndexLayout.COMPRESSED_BYTES_MAX);
        }
        return new Size(entries, dataBytes);
    }

    private boolean next() {
        if (headerEnd == headersEnd) {
            require(suffixEnd == keysEnd && valueEnd == valuesEnd);
            return false;
        }
        need(headersEnd);
        at = headerEnd;
        long delta = number();
        sequence = (sequence + ((delta >>> 1) ^ -(delta & 1))) & Long.MAX_VALUE;
        header = at;
        byte kind = bytes[at++];
        bucket = (int) number();
        int previousKeyBytes = keyBytes;
        keyBytes = length();
        int valueBytes = OperationKind.hasValue(kind) ? (int) number() : 0;
        headerEnd = at + (OperationKind.expires(kind) ? Long.BYTES : 0);

        need(suffixEnd + Varint.LONG_BYTES_MAX + keyBytes);
        at = suffixEnd;
        sharedBytes = length();
        suffix = at;
        suffixEnd = suffix + keyBytes - sharedBytes;
        value = valueEnd;
        valueEnd = value + Operation.storedBytes(kind, valueBytes);
        require(
                headerEnd <= headersEnd
                        && sharedBytes <= Math.min(previousKeyBytes, keyBytes)
                        && suffixEnd <= keysEnd
                        && valueEnd >= value
                        && valueEnd <= valuesEnd);
        return true;
    }

    /** Reads a varint length, and checks it against the maximum block size. */
    private int length() {
        long length = number();
        require(length <= IndexLayout.COMPRESSED_BYTES_MAX);
        return (int) length;
    }

    private long number() {
        byte next = bytes[at++];
        long number = next & 0x7f;
        for (int shift = 7; next < 0; shift += 7) {
            require(shift < Long.SIZE - 1);
            next = bytes[at++];
            number |= (next & 0x7fL) << shift;
        }
        return number;
    }

    static void require(boolean condition) {
        if (!condition) {
            throw new Malformed("the packed entries are malformed", null);
        }
    }
}
