package dev.logkv.engine.table;

import dev.logkv.engine.codec.Layouts;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/**
 * The layout of a table's block index, which gives the key range and file location of each data
 * block.
 *
 * <pre>
 * index := fence for each block, descriptor for each block,
 *          CRC32C u32 for each page of the locator, separator for each block
 *
 * fence                                descriptor
 *  0  prefix    u64  Keys.prefix        0  offset        u64  of the block in the file
 *  8  bucket    u32                     8  separator     u64  offset from the first separator
 * 12  keyBytes  u16                    16  storedBytes   u32  in the file
 * 14  zero      u16                    20  dataBytes     u32  before compression
 *                                      24  checksum      u32  CRC32C of the stored bytes
 *                                      28  entries       u16
 *                                      30  compression   u8   0 for none
 *                                      31  zero          u8
 * </pre>
 *
 * A block's <i>separator</i> is a bucket and a key prefix. All entries of earlier blocks sort at or
 * before it, and no entry of the block sorts before it. The shortest possible separator is used, so
 * that long keys do not make the index large. A <i>fence</i> is the fixed-size start of a
 * separator. A search reads mostly fences, four of which fit into a cache line.
 */
final class IndexLayout {

    static final int FENCE_BYTES = 16;
    static final int DESCRIPTOR_BYTES = 32;

    /**
     * Maximum size of a block that is compressed, in bytes; larger blocks consist of one large
     * entry. This limit is part of the file format, and must never be lowered. It also limits the
     * allocation that a corrupt length can cause.
     */
    static final int COMPRESSED_BYTES_MAX = 1 << 20;

    private static final int BUCKET = 8;
    private static final int KEY_BYTES = 12;

    private static final int SEPARATOR = 8;
    private static final int STORED_BYTES = 16;
    private static final int DATA_BYTES = 20;
    static final int CHECKSUM = 24;
    private static final int ENTRIES = 28;
    private static final int COMPRESSION = 30;

    private IndexLayout() {}

    /** Returns the offset of the descriptors within the index. */
    static long descriptors(long blocks) {
        return blocks * FENCE_BYTES;
    }

    /** Returns the offset of the locator's page checksums within the index. */
    static long pageChecksums(long blocks) {
        return blocks * (FENCE_BYTES + DESCRIPTOR_BYTES);
    }

    /** Returns the offset of the separators within the index. */
    static long separators(long blocks, long locatorLines) {
        return pageChecksums(blocks) + LocatorLayout.pages(locatorLines) * Integer.BYTES;
    }

    /** Appends a fence to a little-endian buffer. */
    static void writeFence(ByteBuffer target, long prefix, int bucket, int keyBytes) {
        target.putLong(prefix).putInt(bucket).putInt(keyBytes);
    }

    static long prefix(MemorySegment bytes, long fence) {
        return bytes.get(Layouts.U64, fence);
    }

    static int bucket(MemorySegment bytes, long fence) {
        return bytes.get(Layouts.U32, fence + BUCKET);
    }

    static int keyBytes(MemorySegment bytes, long fence) {
        return bytes.get(Layouts.U16, fence + KEY_BYTES) & 0xffff;
    }

    /** Appends a descriptor to a little-endian buffer. */
    static void writeDescriptor(
            ByteBuffer target,
            long offset,
            long separator,
            int storedBytes,
            int dataBytes,
            int checksum,
            int entries,
            byte compression) {
        target.putLong(offset).putLong(separator).putInt(storedBytes).putInt(dataBytes);
        target.putInt(checksum).putShort((short) entries).putShort(compression);
    }

    static long offset(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U64, descriptor);
    }

    static long separator(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U64, descriptor + SEPARATOR);
    }

    static int storedBytes(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U32, descriptor + STORED_BYTES);
    }

    static int dataBytes(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U32, descriptor + DATA_BYTES);
    }

    static int checksum(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U32, descriptor + CHECKSUM);
    }

    static int entries(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U16, descriptor + ENTRIES) & 0xffff;
    }

    static byte compression(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U8, descriptor + COMPRESSION);
    }
}
