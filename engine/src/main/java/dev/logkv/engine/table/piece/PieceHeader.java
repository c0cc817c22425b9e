package dev.logkv.engine.table.piece;

import dev.logkv.LogKV;
import dev.logkv.engine.base.encoding.Varint;
import org.jspecify.annotations.Nullable;

/**
 * The header of a piece. Its offsets count from the start of the piece.
 *
 * <pre>
 * piece  := header, keys, checksum u32, [values, checksum u32]
 * header := flags u8, keys bytes varint, values bytes varint,
 *           [dictionary varlong], [plain keys bytes varint]
 * </pre>
 *
 * @param keysStart the length of the header
 * @param valuesBytes the stored length of the values; they have no checksum if it is 0
 * @param dictionary the file offset of the dictionary, or 0 for none
 * @param plainKeysBytes the length of the keys before their compression
 */
public record PieceHeader(
        int flags,
        int keysStart,
        int keysBytes,
        int valuesBytes,
        long dictionary,
        int plainKeysBytes) {

    public static final int BYTES_MAX = 1 + 3 * Varint.BYTES_MAX + Varint.LONG_BYTES_MAX;
    public static final int CHECKSUM_BYTES = Integer.BYTES;

    /**
     * The most that the keys or the values of a piece may have before their compression. It limits
     * the allocation that a crafted file can cause. On disk: never lower.
     */
    public static final int COMPRESSED_BYTES_MAX = 1 << 20;

    /** The most that the keys of a piece may take; an index piece may have 64 of the longest. */
    private static final int KEYS_BYTES_MAX = 8 << 20;

    // The flags. On disk: never change.
    public static final int KEYS_COMPRESSED = 1;
    public static final int VALUES_COMPRESSED = 2;
    public static final int OF_INDEX = 4;

    /** The other bits of the flags, which let a search for pieces reject most offsets at once. */
    private static final int MARK = 0xB0;

    /**
     * Parses a header. If it may be corrupt, the array must have {@link #BYTES_MAX} bytes and a
     * word more. Returns null unless it describes a piece of at most some length.
     */
    public static @Nullable PieceHeader parse(byte[] bytes, int start, long bytesMax) {
        int flags = bytes[start] & 0xff;
        long keysBytes = Varint.readLong(bytes, start + 1);
        int at = start + 1 + Varint.bytesAt(bytes, start + 1);
        long valuesBytes = Varint.readLong(bytes, at);
        at += Varint.bytesAt(bytes, at);
        if ((flags & ~(KEYS_COMPRESSED | VALUES_COMPRESSED | OF_INDEX)) != MARK
                || keysBytes > KEYS_BYTES_MAX
                || valuesBytes > Integer.MAX_VALUE
                || at - start > 1 + 2 * Varint.BYTES_MAX) {
            return null;
        }
        long dictionary = 0;
        long plainBytes = keysBytes;
        if ((flags & (KEYS_COMPRESSED | VALUES_COMPRESSED)) != 0) {
            dictionary = Varint.readLong(bytes, at);
            at += Varint.bytesAt(bytes, at);
        }
        if ((flags & KEYS_COMPRESSED) != 0) {
            plainBytes = Math.min(Varint.readLong(bytes, at), Integer.MAX_VALUE);
            at += Varint.bytesAt(bytes, at);
        }
        int keysStart = at - start;
        long length =
                keysStart + keysBytes + valuesBytes + (valuesBytes == 0 ? 1L : 2L) * CHECKSUM_BYTES;
        if (length > Math.min(bytesMax, LogKV.BATCH_BYTES_MAX)
                || ((flags & KEYS_COMPRESSED) != 0 && plainBytes > COMPRESSED_BYTES_MAX)) {
            return null;
        }
        return new PieceHeader(
                flags, keysStart, (int) keysBytes, (int) valuesBytes, dictionary, (int) plainBytes);
    }

    /** Writes a header, and returns the index after it. */
    public static int write(
            byte[] target,
            int start,
            int flags,
            int keysBytes,
            int valuesBytes,
            long dictionary,
            int plainKeysBytes) {
        target[start] = (byte) (MARK | flags);
        int at = Varint.write(target, Varint.write(target, start + 1, keysBytes), valuesBytes);
        if ((flags & (KEYS_COMPRESSED | VALUES_COMPRESSED)) != 0) {
            at = Varint.write(target, at, dictionary);
        }
        return (flags & KEYS_COMPRESSED) != 0 ? Varint.write(target, at, plainKeysBytes) : at;
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    public int keysEnd() {
        return keysStart + keysBytes;
    }

    public int valuesStart() {
        return keysEnd() + CHECKSUM_BYTES;
    }

    /** Returns the length of the piece. */
    public int bytes() {
        return valuesStart() + (valuesBytes == 0 ? 0 : valuesBytes + CHECKSUM_BYTES);
    }
}
