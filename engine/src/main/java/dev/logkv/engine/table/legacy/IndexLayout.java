package dev.logkv.engine.table.legacy;

import dev.logkv.engine.base.encoding.Segments;
import dev.logkv.engine.table.format.TableFooter;
import java.lang.foreign.MemorySegment;

/**
 * The layout of the index. A <i>fence</i> has the first eight bytes of a block's separator.
 *
 * <pre>
 * index := fence for each block, descriptor for each block,
 *          CRC32C u32 for each page of the locator, separator for each block
 * fence := prefix u64, bucket u32, key bytes u16, zero u16
 * </pre>
 *
 * @param isCompact whether the descriptors have 20 bytes instead of 32, and the separators are
 *     stored without their prefixes, as from version 3 on
 * @param compressor the compressor id of all compressed blocks of a compact index
 */
record IndexLayout(boolean isCompact, byte compressor) {
    static final int FENCE_BYTES = 16;

    private static final int ENTRIES_SHIFT = 37;
    private static final int DATA_BYTES_SHIFT = 43;

    static IndexLayout of(TableFooter footer) {
        return new IndexLayout(footer.version() >= Block.WITH_DICTIONARIES, footer.compression());
    }

    int descriptorBytes() {
        return isCompact ? 20 : 32;
    }

    /** Returns the offset of a block's descriptor, in an index of some blocks. */
    long descriptor(int block, int blocks) {
        return (long) blocks * FENCE_BYTES + (long) block * descriptorBytes();
    }

    /** Decodes the descriptor at an offset. */
    Block block(MemorySegment bytes, long at) {
        long word = Segments.u64(bytes, at);
        if (!isCompact) {
            long lengths = Segments.u64(bytes, at + 16);
            long rest = Segments.u64(bytes, at + 24);
            return new Block(
                    word,
                    (int) lengths,
                    (int) (lengths >>> 32),
                    (int) rest,
                    (char) (rest >>> 32),
                    (byte) (rest >>> 48));
        }
        long rest = Segments.u64(bytes, at + 12);
        int unpacked = (int) (word >>> DATA_BYTES_SHIFT);
        return new Block(
                word & ((1L << ENTRIES_SHIFT) - 1),
                (int) rest,
                unpacked == 0 ? (int) rest : unpacked,
                (int) (rest >>> 32),
                (int) (word >>> ENTRIES_SHIFT) & ((1 << (DATA_BYTES_SHIFT - ENTRIES_SHIFT)) - 1),
                unpacked == 0 ? 0 : compressor);
    }

    /** Returns the offset among the separators that the descriptor at an offset has. */
    long separator(MemorySegment bytes, long at) {
        long word = Segments.u64(bytes, at + Long.BYTES);
        return isCompact ? (int) word : word;
    }
}
