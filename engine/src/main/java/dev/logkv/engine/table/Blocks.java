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
 * The data blocks of an open table. A block is verified on first use, and decompressed when it is
 * read. Thread-safe.
 *
 * <p>A verified block matches its checksum and is exactly filled by complete entries. A reader
 * therefore never reads outside the block, even in a maliciously crafted file.
 *
 * <p>Uncompressed blocks are read directly from the mapping. For a verified block, {@link #base} is
 * one load from an array that is filled without a lock. The race is benign: two threads verify the
 * block and store the same value.
 *
 * <p>Compressed blocks are decompressed into garbage-collected memory, so they stay readable as
 * long as a reader refers to them. {@link InflatedBlocks} caches the most recent ones.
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

    /** The result of {@link #base} for each block; 0 until the block is first used. */
    private final long[] bases;

    /** Whether each block has been verified. A block that is in use but not verified is trusted. */
    private final boolean[] verified;

    /** Identifies this table in {@link InflatedBlocks}. */
    private final Object id = new Object();

    /**
     * @param trusted whether a block may be used without verification; evaluated on its first use
     * @param cold loads a block into the page cache before it is verified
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
     * Returns the file offset of a block, or {@link #COMPRESSED}.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    long base(int block) {
        long base = bases[block];
        return base != 0 ? base : firstTouch(block);
    }

    /** Like {@link #base}, but returns 0 if the block has not been used yet. */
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
        MappedReads.settle(); // the index is read through the mapping too
        bases[block] = base;
        return base;
    }

    /**
     * Verifies a block even if it has been trusted so far, unless it is already verified.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    void verifyTrusted(int block) {
        long base = base(block);
        if (base != COMPRESSED && !verified[block]) {
            verify(block, base);
        }
    }

    /**
     * Verifies a block's checksum even if the block is trusted or was verified earlier.
     *
     * @throws LogKVException.Corruption if the block is corrupt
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
     * Verifies the checksum of a block's stored bytes, without decompressing them.
     *
     * @throws LogKVException.Corruption if the block is corrupt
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
     * Returns the decompressed data of a compressed block.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    MemorySegment inflated(int block) {
        MemorySegment last = InflatedBlocks.SHARED.get(id, block);
        if (last != null) {
            file.get(Layouts.U8, 0); // throws if the table is closed, like every other read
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
                    name, offset, part(block) + " cannot be decompressed: " + e);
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
