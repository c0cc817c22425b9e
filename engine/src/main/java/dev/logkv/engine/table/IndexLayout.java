package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Layouts;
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
 * fence                                wide descriptor
 *  0  prefix    u64  Keys.prefix        0  offset        u64  of the block in the file
 *  8  bucket    u32                     8  separator     u64  offset from the first separator
 * 12  keyBytes  u16                    16  storedBytes   u32  in the file
 * 14  zero      u16                    20  dataBytes     u32  before compression
 *                                      24  checksum      u32  CRC32C of the stored bytes
 *                                      28  entries       u16
 *                                      30  compression   u8   0 for none
 *                                      31  zero          u8
 * compact descriptor
 *  0  u64: offset 37 bits, entries 6 bits, dataBytes 21 bits or 0 if the block is uncompressed
 *  8  separator    u32
 * 12  storedBytes  u32
 * 16  checksum     u32
 * </pre>
 *
 * A block's <i>separator</i> is a bucket and a key prefix. All entries of earlier blocks sort at or
 * before it, and no entry of the block sorts before it. The shortest possible separator is used, so
 * that long keys do not make the index large. A <i>fence</i> is the fixed-size start of a
 * separator, and its <i>suffix</i> is the rest. A search reads mostly fences, four of which fit
 * into a cache line.
 *
 * @param isCompact whether the index has compact descriptors, and stores only the separators'
 *     suffixes, as in format version 3
 * @param compressor the compressor id of all compressed blocks of a compact index
 */
record IndexLayout(boolean isCompact, byte compressor) {

    /** The layout of format versions 1 and 2. */
    static final IndexLayout WIDE = new IndexLayout(false, (byte) 0);

    static final int FENCE_BYTES = 16;

    /** The number of a separator's bytes that its fence contains. */
    static final int PREFIX_BYTES = Long.BYTES;

    /**
     * Maximum size of a block that is compressed, in bytes; larger blocks consist of one large
     * entry. This limit is part of the file format, and must never be lowered. It also limits the
     * allocation that a corrupt length can cause.
     */
    static final int COMPRESSED_BYTES_MAX = 1 << 20;

    private static final int BUCKET = 8;
    private static final int KEY_BYTES = 12;

    private static final int SEPARATOR = 8;

    private static final int WIDE_BYTES = 32;
    private static final int WIDE_STORED_BYTES = 16;
    private static final int WIDE_DATA_BYTES = 20;
    private static final int WIDE_CHECKSUM = 24;
    private static final int WIDE_ENTRIES = 28;
    private static final int WIDE_COMPRESSION = 30;

    private static final int COMPACT_BYTES = 20;
    private static final int COMPACT_STORED_BYTES = 12;
    private static final int COMPACT_CHECKSUM = 16;
    private static final int ENTRIES_SHIFT = 37;
    private static final int DATA_BYTES_SHIFT = 43;
    private static final long OFFSET_MASK = (1L << ENTRIES_SHIFT) - 1;
    private static final int ENTRIES_MASK = (1 << (DATA_BYTES_SHIFT - ENTRIES_SHIFT)) - 1;

    /**
     * Returns the layout of a table.
     *
     * @param compression the id of its compressor
     */
    static IndexLayout of(int version, byte compression) {
        return version < TableHeader.WITH_DICTIONARIES ? WIDE : new IndexLayout(true, compression);
    }

    int descriptorBytes() {
        return isCompact ? COMPACT_BYTES : WIDE_BYTES;
    }

    /** Returns the offset of the descriptors within the index. */
    static long descriptors(long blocks) {
        return blocks * FENCE_BYTES;
    }

    /** Returns the offset of the locator's page checksums within the index. */
    long pageChecksums(long blocks) {
        return blocks * (FENCE_BYTES + descriptorBytes());
    }

    /** Returns the offset of the separators within the index. */
    long separators(long blocks, long locatorLines) {
        return pageChecksums(blocks) + LocatorLayout.pages(locatorLines) * Integer.BYTES;
    }

    /** Returns how many leading bytes of a separator of some length are only in its fence. */
    int omittedBytes(int keyBytes) {
        return isCompact ? Math.min(keyBytes, PREFIX_BYTES) : 0;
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

    /** Returns whether a descriptor can hold a block's offset and its number of entries. */
    boolean canDescribe(long offset, int entries) {
        return !isCompact || (offset <= OFFSET_MASK && entries <= ENTRIES_MASK);
    }

    /** Appends a descriptor to a little-endian buffer. */
    void writeDescriptor(
            ByteBuffer target,
            long offset,
            long separator,
            int storedBytes,
            int dataBytes,
            int checksum,
            int entries,
            byte compression) {
        if (!canDescribe(offset, entries)) {
            throw new IllegalStateException(
                    "a table cannot have a block of " + entries + " entries at offset " + offset);
        }
        if (isCompact) {
            assert compression == 0
                    ? dataBytes == storedBytes
                    : compression == compressor && dataBytes < 2 * COMPRESSED_BYTES_MAX;
            long unpacked = compression == 0 ? 0 : dataBytes;
            target.putLong(offset | (long) entries << ENTRIES_SHIFT | unpacked << DATA_BYTES_SHIFT);
            target.putInt(Math.toIntExact(separator)).putInt(storedBytes).putInt(checksum);
        } else {
            target.putLong(offset).putLong(separator).putInt(storedBytes).putInt(dataBytes);
            target.putInt(checksum).putShort((short) entries).putShort(compression);
        }
    }

    long offset(MemorySegment bytes, long descriptor) {
        long word = bytes.get(Layouts.U64, descriptor);
        return isCompact ? word & OFFSET_MASK : word;
    }

    long separator(MemorySegment bytes, long descriptor) {
        return isCompact
                ? bytes.get(Layouts.U32, descriptor + SEPARATOR)
                : bytes.get(Layouts.U64, descriptor + SEPARATOR);
    }

    int storedBytes(MemorySegment bytes, long descriptor) {
        return bytes.get(
                Layouts.U32, descriptor + (isCompact ? COMPACT_STORED_BYTES : WIDE_STORED_BYTES));
    }

    int dataBytes(MemorySegment bytes, long descriptor) {
        if (!isCompact) {
            return bytes.get(Layouts.U32, descriptor + WIDE_DATA_BYTES);
        }
        int unpacked = unpackedBytes(bytes, descriptor);
        return unpacked == 0 ? storedBytes(bytes, descriptor) : unpacked;
    }

    /** Returns the offset of the checksum within a descriptor. */
    int checksumOffset() {
        return isCompact ? COMPACT_CHECKSUM : WIDE_CHECKSUM;
    }

    int checksum(MemorySegment bytes, long descriptor) {
        return bytes.get(Layouts.U32, descriptor + checksumOffset());
    }

    int entries(MemorySegment bytes, long descriptor) {
        return isCompact
                ? (int) (bytes.get(Layouts.U64, descriptor) >>> ENTRIES_SHIFT) & ENTRIES_MASK
                : bytes.get(Layouts.U16, descriptor + WIDE_ENTRIES) & 0xffff;
    }

    byte compression(MemorySegment bytes, long descriptor) {
        if (!isCompact) {
            return bytes.get(Layouts.U8, descriptor + WIDE_COMPRESSION);
        }
        return unpackedBytes(bytes, descriptor) == 0 ? 0 : compressor;
    }

    private static int unpackedBytes(MemorySegment bytes, long compactDescriptor) {
        return (int) (bytes.get(Layouts.U64, compactDescriptor) >>> DATA_BYTES_SHIFT);
    }
}
