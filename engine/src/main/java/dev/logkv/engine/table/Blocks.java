package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.StoredChecksum;
import dev.logkv.engine.fs.ColdPages;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The data blocks of an open table. A block is verified when it is first used, and decompressed
 * when it is read. Safe for any number of threads.
 *
 * <p>A verified block has the right checksum, and complete entries fill it. So a reader never
 * leaves the block, even in a file that was made to do harm.
 *
 * <p>Blocks that are not compressed are read from the mapping. For a verified block, {@link #base}
 * is one load from an array that is filled without a lock; a race verifies a block twice and stores
 * the same.
 *
 * <p>Compressed blocks are decompressed into memory that the garbage collector frees, so they stay
 * readable as long as somebody uses them. {@link InflatedBlocks} keeps the last few.
 */
final class Blocks {

    /** What {@link #base} returns for a compressed block, which is read with {@link #inflated}. */
    static final long COMPRESSED = -1;

    private final MemorySegment file;
    private final BlockIndex index;
    private final String name;
    private final @Nullable BlockCompressor compressor;
    private final BooleanSupplier trusted;
    private final ColdPages cold;

    /** What {@link #base} returns for each block; 0 until the block is first used. */
    private final long[] bases;

    /** Whether each block was verified. One that is in use without that is trusted. */
    private final boolean[] verified;

    /** Identifies this table in {@link InflatedBlocks}. */
    private final Object id = new Object();

    /**
     * @param trusted whether a block counts as verified without a check; asked at its first use
     * @param cold loads a block into memory before it is verified
     */
    Blocks(
            MemorySegment file,
            BlockIndex index,
            String name,
            @Nullable BlockCompressor compressor,
            BooleanSupplier trusted,
            ColdPages cold) {
        this.file = file;
        this.index = index;
        this.name = name;
        this.compressor = compressor;
        this.trusted = trusted;
        this.cold = cold;
        this.bases = new long[index.blocks()];
        this.verified = new boolean[index.blocks()];
    }

    /**
     * Returns where a block begins in the file, or {@link #COMPRESSED}.
     *
     * @throws LogKVException.Corruption if it is damaged
     */
    long base(int block) {
        long base = bases[block];
        return base != 0 ? base : firstTouch(block);
    }

    /** Returns the same, or 0 if the block was not used yet. */
    long knownBase(int block) {
        return block < bases.length ? bases[block] : 0;
    }

    private long firstTouch(int block) {
        if (!trusted.getAsBoolean()) {
            cold.loadFirst(index.offset(block), index.storedBytes(block));
        }
        long base = COMPRESSED;
        if (index.compression(block) == 0) {
            base = index.offset(block);
            if (!trusted.getAsBoolean()) {
                verify(block, base);
            }
        }
        MappedReads.settle(); // the index is in the mapping, too
        bases[block] = base;
        return base;
    }

    /**
     * Verifies a block, even if it was trusted so far. Does so once.
     *
     * @throws LogKVException.Corruption if it is damaged
     */
    void verifyTrusted(int block) {
        long base = base(block);
        if (base != COMPRESSED && !verified[block]) {
            verify(block, base);
        }
    }

    /**
     * Compares a block with its checksum, although it is trusted or was verified before.
     *
     * @throws LogKVException.Corruption if it is damaged
     */
    void checkAgain(int block) {
        boolean wasVerified = verified[block];
        long base = base(block);
        boolean isJustVerified = !wasVerified && verified[block];
        if (base != COMPRESSED && !isJustVerified) {
            checkStored(block);
            MappedReads.settle();
        }
    }

    /**
     * Compares a block with its checksum as it is in the file, compressed or not.
     *
     * @throws LogKVException.Corruption if it is damaged
     */
    void checkStored(int block) {
        StoredChecksum.check(
                file,
                index.offset(block),
                index.storedBytes(block),
                index.checksum(block),
                name,
                part(block));
    }

    private void verify(int block, long base) {
        checkStored(block);
        EntryLayout.check(file, base, index, block, name);
        MappedReads.settle();
        verified[block] = true;
    }

    /**
     * Returns the data of a compressed block.
     *
     * @throws LogKVException.Corruption if it is damaged
     */
    MemorySegment inflated(int block) {
        MemorySegment last = InflatedBlocks.SHARED.get(id, block);
        if (last != null) {
            file.get(Layouts.U8, 0); // fails after the table was closed, like every read
            return last;
        }
        MemorySegment bytes = inflate(block);
        InflatedBlocks.SHARED.put(id, block, bytes);
        return bytes;
    }

    private MemorySegment inflate(int block) {
        byte[] stored = new byte[index.storedBytes(block)];
        long offset = index.offset(block);
        MemorySegment.copy(file, ValueLayout.JAVA_BYTE, offset, stored, 0, stored.length);
        MappedReads.settle();
        int actual = StoredChecksum.of(stored);
        if (actual != index.checksum(block)) {
            throw StoredChecksum.mismatch(name, offset, part(block), index.checksum(block), actual);
        }
        byte id = index.compression(block);
        if (compressor == null || compressor.id() != id) {
            throw new LogKVException.Corruption(
                    name, offset, part(block) + " needs compressor " + id);
        }
        byte[] data = new byte[index.dataBytes(block)];
        try {
            compressor.decompress(stored, stored.length, data, data.length);
        } catch (RuntimeException e) {
            throw new LogKVException.Corruption(
                    name, offset, part(block) + " does not decompress: " + e);
        }
        MemorySegment bytes = Arena.ofAuto().allocate(data.length);
        MemorySegment.copy(data, 0, bytes, ValueLayout.JAVA_BYTE, 0, data.length);
        EntryLayout.check(bytes, 0, index, block, name);
        return bytes.asReadOnly();
    }

    private static String part(int block) {
        return "data block " + block;
    }
}
