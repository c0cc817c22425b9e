package dev.logkv.engine.table.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.BucketKey;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Locale;

/**
 * Encodes the key bounds in a table file: those of the entire table and those of its range
 * tombstones.
 *
 * <pre>
 * place   := bucket u32, keyBytes u32, key
 * bounds  := first place, last place
 * </pre>
 */
public final class Bounds {

    /** Size of an encoded bound without its key. */
    public static final int HEADER_BYTES = 8;

    private static final int KEY_BYTES = 4;

    private Bounds() {}

    /** Returns the encoded size of a bound. */
    public static int bytes(BucketKey place) {
        return HEADER_BYTES + place.key().length;
    }

    /** Writes a bound and returns the offset after it. */
    public static long write(MemorySegment bytes, long offset, BucketKey place) {
        byte[] key = place.key();
        bytes.set(Layouts.U32, offset, place.bucket());
        bytes.set(Layouts.U32, offset + KEY_BYTES, key.length);
        MemorySegment.copy(key, 0, bytes, ValueLayout.JAVA_BYTE, offset + HEADER_BYTES, key.length);
        return offset + HEADER_BYTES + key.length;
    }

    /**
     * Reads a bound from bytes whose checksum, but not structure, has been verified.
     *
     * @param end the offset at or before which the bound must end
     * @throws LogKVException.Corruption if it extends past {@code end}
     */
    public static BucketKey read(MemorySegment bytes, long offset, long end, String name) {
        if (end - offset < HEADER_BYTES) {
            throw new LogKVException.Corruption(name, offset, "a key bound is truncated");
        }
        int bucket = bytes.get(Layouts.U32, offset);
        int keyBytes = bytes.get(Layouts.U32, offset + KEY_BYTES);
        if (bucket < 0 || keyBytes < 0 || keyBytes > end - offset - HEADER_BYTES) {
            throw new LogKVException.Corruption(
                    name,
                    offset,
                    String.format(
                            Locale.ROOT,
                            "invalid key bound: bucket %d, key of %,d bytes",
                            bucket,
                            keyBytes));
        }
        return new BucketKey(bucket, Bytes.copy(bytes, offset + HEADER_BYTES, keyBytes));
    }
}
