package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Varint;
import java.util.zip.CRC32C;

/**
 * The header of a <i>piece</i>: a few entries of a table of version 4, which are checksummed,
 * compressed and read together. All offsets are in the array that it was parsed from.
 *
 * <pre>
 * piece := flags u8, payload bytes varint, [plain bytes varint, dictionary varlong],
 *          payload, checksum u32
 * </pre>
 */
final class Piece {

    static final int HEADER_BYTES_MAX = 1 + 2 * Varint.BYTES_MAX + Varint.LONG_BYTES_MAX;
    static final int CHECKSUM_BYTES = Integer.BYTES;

    // The flags, beside the number of entries. On disk: never change.
    private static final int COMPRESSED = 0x80;
    private static final int LAST = 0x40;
    private static final int ENTRIES = 0x3f;

    private static final long SALT_MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final int SALT_SHIFT = 40;

    private final int flags;
    final int payload;
    final int payloadEnd;

    /** The length of the entries, uncompressed. */
    final int plainBytes;

    /** The file offset of the dictionary, or {@link PackedHeader#NO_DICTIONARY}. */
    final long dictionary;

    private int at;

    /**
     * Parses a header, which need not be verified.
     *
     * @throws PackedBlock.Malformed if it is invalid, or does not end within the array
     */
    Piece(byte[] bytes, int start) {
        at = start;
        flags = next(bytes) & 0xff;
        long payloadBytes = number(bytes);
        long plain = isCompressed() ? number(bytes) : payloadBytes;
        dictionary = isCompressed() ? number(bytes) : PackedHeader.NO_DICTIONARY;
        PackedBlock.require(
                entries() > 0
                        && payloadBytes > 0
                        && payloadBytes <= Integer.MAX_VALUE - CHECKSUM_BYTES - at
                        && (!isCompressed()
                                || Math.max(plain, payloadBytes)
                                        <= IndexLayout.COMPRESSED_BYTES_MAX));
        payload = at;
        payloadEnd = at + (int) payloadBytes;
        plainBytes = (int) plain;
    }

    private byte next(byte[] bytes) {
        PackedBlock.require(at < bytes.length);
        return bytes[at++];
    }

    private long number(byte[] bytes) {
        byte next = next(bytes);
        long number = next & 0x7f;
        for (int shift = 7; next < 0; shift += 7) {
            PackedBlock.require(shift < Long.SIZE - 1);
            next = next(bytes);
            number |= (next & 0x7fL) << shift;
        }
        return number;
    }

    /** Writes the header of an uncompressed piece, and returns its end. */
    static int writeHeader(byte[] target, int at, int entries, boolean isLast, long payloadBytes) {
        target[at] = (byte) (entries | (isLast ? LAST : 0));
        return Varint.write(target, at + 1, payloadBytes);
    }

    /** Writes the header of a compressed piece, and returns its end. */
    static int writeHeader(
            byte[] target,
            int at,
            int entries,
            boolean isLast,
            int payloadBytes,
            int plainBytes,
            long dictionary) {
        int end = writeHeader(target, at, entries | COMPRESSED, isLast, payloadBytes);
        return Varint.write(target, Varint.write(target, end, plainBytes), dictionary);
    }

    /**
     * Returns what a piece's CRC32C is xored with, so that a piece from elsewhere does not pass.
     *
     * @param table the table's number
     * @param offset the piece's offset in the file
     */
    static int salt(long table, long offset) {
        return (int) ((((table << SALT_SHIFT) + offset) * SALT_MULTIPLIER) >>> Integer.SIZE);
    }

    static int crc(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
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

    int end() {
        return payloadEnd + CHECKSUM_BYTES;
    }

    int storedChecksum(byte[] bytes) {
        return (int) Layouts.U32_IN_ARRAY.get(bytes, payloadEnd);
    }
}
