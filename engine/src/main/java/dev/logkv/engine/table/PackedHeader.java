package dev.logkv.engine.table;

import static dev.logkv.engine.table.PackedBlock.require;

import dev.logkv.engine.base.encoding.Varint;

/**
 * The numbers that precede the compressed data of a {@link PackedBlock}.
 *
 * <pre>
 * header := in format version 3, dictionary varlong;
 *           headers bytes, keys bytes, values bytes, compressed bytes: varints
 * </pre>
 */
final class PackedHeader {

    static final int BYTES_MAX = Varint.LONG_BYTES_MAX + 4 * Varint.BYTES_MAX;

    /** The dictionary offset of a block that has none. On disk: never change. */
    static final long NO_DICTIONARY = 0;

    private final long dictionary;
    private final int headersEnd;
    private final int keysEnd;
    private final int valuesEnd;
    private final int compressedBytes;

    /** The length of the header, or of its part that is parsed. */
    private int bytes;

    /**
     * Parses the first bytes of a block.
     *
     * @param version the table's format version
     * @throws PackedBlock.Malformed if they are not a valid header
     */
    PackedHeader(byte[] stored, int version) {
        dictionary = version >= TableHeader.WITH_DICTIONARIES ? number(stored) : NO_DICTIONARY;
        headersEnd = length(stored);
        keysEnd = headersEnd + length(stored);
        valuesEnd = keysEnd + length(stored);
        compressedBytes = length(stored);
        require(valuesEnd <= IndexLayout.COMPRESSED_BYTES_MAX);
    }

    boolean hasDictionary() {
        return dictionary != NO_DICTIONARY;
    }

    /** Returns the file offset of the block's {@link DictionarySection}. */
    long dictionary() {
        return dictionary;
    }

    int headersEnd() {
        return headersEnd;
    }

    int keysEnd() {
        return keysEnd;
    }

    int valuesEnd() {
        return valuesEnd;
    }

    int compressedBytes() {
        return compressedBytes;
    }

    /** Returns the length of the header. */
    int bytes() {
        return bytes;
    }

    /** Returns the length of the block in the file. */
    int storedBytes() {
        return bytes + compressedBytes;
    }

    private int length(byte[] stored) {
        long length = number(stored);
        require(length <= IndexLayout.COMPRESSED_BYTES_MAX);
        return (int) length;
    }

    private long number(byte[] stored) {
        long number = 0;
        byte next = -1;
        for (int shift = 0; next < 0; shift += 7) {
            require(shift < Long.SIZE - 1 && bytes < stored.length);
            next = stored[bytes++];
            number |= (next & 0x7fL) << shift;
        }
        return number;
    }
}
