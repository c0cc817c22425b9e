package dev.logkv.engine.table;

import java.lang.foreign.MemorySegment;

/**
 * A compressed block of a compaction's input that the output may contain unchanged. If it does, the
 * block is not compressed again.
 */
public final class StoredBlock {
    final byte compression;
    final int entries;

    /** The block's compressed bytes, already verified against their checksum. */
    final byte[] stored;

    /** The decompressed entries, without the array of their offsets. */
    private final MemorySegment plain;

    StoredBlock(byte compression, int entries, byte[] stored, MemorySegment plain) {
        this.compression = compression;
        this.entries = entries;
        this.stored = stored;
        this.plain = plain;
    }

    /** Returns whether a block has exactly the same entries. */
    boolean isSameAs(PlainBlock block) {
        return stored.length < block.dataBytes()
                && plain.mismatch(
                                MemorySegment.ofArray(block.bytes).asSlice(0, block.entriesBytes()))
                        < 0;
    }
}
