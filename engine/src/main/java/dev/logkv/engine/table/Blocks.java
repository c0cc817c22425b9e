package dev.logkv.engine.table;

import static dev.logkv.engine.table.PartStates.TRUSTED;
import static dev.logkv.engine.table.PartStates.UNTOUCHED;
import static dev.logkv.engine.table.PartStates.VERIFIED;

import dev.logkv.BlockCompressor;
import dev.logkv.DictionaryCompressor;
import dev.logkv.LogKVException;
import dev.logkv.engine.cache.CachedFile;
import dev.logkv.engine.cache.ColdPages;
import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.StoredChecksum;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The data blocks of an open table. Thread-safe.
 *
 * <p>An uncompressed block is verified on first use, and then read directly from the mapping. A
 * verified block matches its checksum and is exactly filled by complete entries. A reader therefore
 * never reads outside the block, even in a maliciously crafted file.
 *
 * <p>A compressed block is copied, checksummed and decompressed. The result is on the heap, so it
 * stays readable as long as a reader refers to it.
 *
 * <p>Only {@link #search} and {@link #readForGet} use the block cache. All other methods read the
 * file, as verification and compaction must.
 *
 * <p>The blocks of {@linkplain TableContents#verifying verifying contents} are checksummed for each
 * read, whether compressed or not. The caller verifies a block's {@linkplain BlockIndex#verifyEntry
 * entry in the index}.
 */
final class Blocks {

    /**
     * The size of the largest block that a scan copies in order to verify it. A larger block has a
     * single entry, and is verified in the mapping.
     */
    static final int COPIED_BYTES_MAX = 64 << 10;

    private final CachedFile cache;
    private final MemorySegment file;
    private final BlockIndex index;
    private final String name;
    private final @Nullable BlockDecompressor decompressor;
    private final boolean arePacked;
    private final boolean verifiesAlways;
    private final BooleanSupplier trusted;
    private final ColdPages cold;

    /**
     * Records which blocks are verified. Not allocated while memory is scarce, because most blocks
     * are then reread from disk and verified anyway.
     */
    private final PartStates states;

    /** Records which pieces of the file have been loaded for compressed blocks. */
    private final PartStates pieces;

    /**
     * Creates the reader of a table's blocks.
     *
     * @param version the table's format version
     * @param trusted whether a block may be used without verification; evaluated on its first use
     * @param cold loads a block into the page cache before it is verified
     */
    Blocks(
            CachedFile cache,
            BlockIndex index,
            @Nullable BlockCompressor compressor,
            int version,
            BooleanSupplier trusted,
            ColdPages cold) {
        this.cache = cache;
        this.file = cache.mapping();
        this.index = index;
        this.name = cache.name();
        this.decompressor =
                compressor == null ? null : new BlockDecompressor(cache, version, compressor);
        this.arePacked = version >= TableHeader.PACKED;
        this.verifiesAlways = index.isVerifying();
        this.trusted = trusted;
        this.cold = cold;
        this.states = new PartStates(cache, index.blocks());
        this.pieces = new PartStates(cache, file.byteSize() / ColdPages.PIECE_BYTES + 1);
    }

    /**
     * Returns memory that contains a block in its {@linkplain EntryLayout uncompressed layout}.
     * {@link #start} gives the block's offset in that memory.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    MemorySegment read(int block) {
        if (verifiesAlways) {
            checkAgain(block);
        } else {
            touch(block);
        }
        return isCompressed(block) ? decompressed(block, false) : file;
    }

    /**
     * Like {@link #read}, for a reader that may stay in the block for long. If checksums are
     * verified on every read, returns a copy, which cannot change after its verification.
     */
    MemorySegment readForScan(int block) {
        if (!verifiesAlways || isCompressed(block) || index.storedBytes(block) > COPIED_BYTES_MAX) {
            return read(block);
        }
        touch(block);
        return MemorySegment.ofArray(stored(block)).asReadOnly();
    }

    /** Like {@link #read}, through the block cache. Reads nothing else of the file. */
    MemorySegment readForGet(int block) {
        if (!isCacheable(block)) {
            if (cache.isScarce()) {
                load(block);
            }
            return read(block);
        }
        if (isCompressed(block)) {
            return decompressed(block, true);
        }
        MemorySegment bytes = MemorySegment.ofArray(fetch(block)).asReadOnly();
        if (states.of(block) != VERIFIED) {
            checkEntries(block, bytes);
        }
        return bytes;
    }

    /** Loads just one block into the page cache. */
    private void load(int block) {
        index.verifyEntry(block);
        cache.load(index.offset(block), index.storedBytes(block));
    }

    /**
     * Returns whether {@link #readForGet} reads a block through the block cache, and so returns a
     * copy instead of the mapping.
     */
    boolean isCacheable(int block) {
        return isPacked(block)
                || (cache.isScarce() && index.storedBytes(block) <= CachedFile.READ_BYTES_MAX);
    }

    /** Like {@link #stored}; avoids the mapping if memory is scarce. */
    private byte[] fetch(int block) {
        return fetch(block, () -> {});
    }

    private byte[] fetch(int block, Runnable onDiskRead) {
        if (!cache.isScarce()) {
            touch(block);
            return stored(block);
        }
        long offset = index.offset(block);
        int length = index.storedBytes(block);
        int checksum = index.checksum(block);
        MappedReads.settle();
        byte[] stored = cache.read(offset, length, checksum, onDiskRead);
        if (stored == null) {
            cache.load(offset, length);
        }
        return stored != null ? stored : stored(block);
    }

    /** Returns the offset of a block in the result of {@link #read}. */
    long start(int block, MemorySegment bytes) {
        return bytes == file ? index.offset(block) : 0;
    }

    private boolean isCompressed(int block) {
        return index.compression(block) != 0;
    }

    /** Returns whether {@link #search} can read a block. */
    boolean isPacked(int block) {
        return arePacked && isCompressed(block);
    }

    /**
     * Returns whether reading a block's first key decompresses all of the block. A compressor with
     * dictionaries cannot decompress on demand.
     */
    boolean decompressesAtOnce(int block) {
        return isPacked(block)
                && decompressorOf(block).compressor() instanceof DictionaryCompressor;
    }

    /**
     * Returns whether a block is packed and cannot depend on a dictionary, so that another table
     * can store the same bytes.
     */
    boolean isSelfContained(int block) {
        return isPacked(block) && decompressorOf(block).version() < TableHeader.WITH_DICTIONARIES;
    }

    /**
     * Verifies a block of an uncompressed table, unless the block is trusted or already verified.
     */
    void touchPlain(int block) {
        if (isCompressed(block)) {
            throw corruption(block, "needs compressor " + index.compression(block));
        }
        touch(block);
    }

    /**
     * Loads a block on its first use, and verifies it if it is uncompressed. The blocks of a newly
     * written table are trusted without this until memory is scarce.
     *
     * @return whether this call has verified the block
     */
    private boolean touch(int block) {
        byte state = states.of(block);
        return state != VERIFIED && (state != TRUSTED || cache.isScarce()) && firstUse(block);
    }

    private boolean firstUse(int block) {
        boolean isTrusted = trusted.getAsBoolean();
        if (!isTrusted) {
            loadFirst(block);
        }
        if (isTrusted || isCompressed(block)) {
            // Surface any pending I/O error from reading the mapped index.
            MappedReads.settle();
            states.set(block, TRUSTED, !cache.isScarce());
            return false;
        }
        checkStored(block);
        checkEntries(block, file);
        return true;
    }

    /**
     * Loads a block with the piece of the file around it. Many compressed blocks share a piece, and
     * only the first of them pays for the system call.
     */
    private void loadFirst(int block) {
        long offset = index.offset(block);
        int length = index.storedBytes(block);
        int piece = (int) (offset / ColdPages.PIECE_BYTES);
        boolean isShared =
                isCompressed(block) && (offset + length - 1) / ColdPages.PIECE_BYTES == piece;
        if (!isShared) {
            cold.loadFirst(offset, length);
        } else if (pieces.of(piece) == UNTOUCHED && cold.loadFirst(offset, length)) {
            pieces.set(piece, TRUSTED, true);
        }
    }

    /**
     * Verifies an uncompressed block's checksum even if the block is trusted or was verified
     * earlier.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    void checkAgain(int block) {
        if (!touch(block) && !isCompressed(block)) {
            checkStored(block);
        }
    }

    /**
     * Verifies the checksum of a block's stored bytes, without decompressing them.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    void checkStored(int block) {
        long offset = index.offset(block);
        int actual = ScratchArrays.checksum(file, offset, index.storedBytes(block));
        if (actual != index.checksum(block)) {
            throw StoredChecksum.mismatch(name, offset, part(block), index.checksum(block), actual);
        }
    }

    private void checkEntries(int block, MemorySegment bytes) {
        EntryLayout.check(bytes, start(block, bytes), index, block, name);
        MappedReads.settle();
        states.set(block, VERIFIED, !cache.isScarce());
    }

    /** See {@link BlockLookup#search}; for a packed block. */
    long search(int block, int bucket, byte[] key, long sequenceMax, Operation view) {
        byte[] scratch = ScratchArrays.take();
        try {
            PackedBlock packed = packed(block, true, false, scratch);
            try {
                return packed.search(bucket, key, sequenceMax, view);
            } catch (RuntimeException e) {
                throw malformed(block, e);
            }
        } finally {
            ScratchArrays.give(scratch);
        }
    }

    /**
     * Opens a packed block.
     *
     * @param isLargeScanned whether a cursor reads a large entry. Scans in pages read many of those
     *     only once
     */
    private PackedBlock packed(
            int block, boolean usesCache, boolean isLargeScanned, byte[] scratch) {
        long offset = index.offset(block);
        MappedReads.settle();
        byte[] cached = usesCache ? cache.decompressed(offset, scratch) : null;
        if (cached != null) {
            return new PackedBlock(cached);
        }
        boolean[] wasOnDisk = {false};
        PackedBlock packed =
                open(
                        block,
                        usesCache ? fetch(block, () -> wasOnDisk[0] = true) : stored(block),
                        scratch);
        // A server reads a block from the disk on one thread, and at once again on another.
        boolean isReadAgain = wasOnDisk[0] && packed.isDecompressed();
        try {
            int bytes = packed.decompressedBytes();
            boolean isLarge = isLargeScanned || bytes > CachedFile.READ_BYTES_MAX;
            if (usesCache
                    && (isLarge
                            ? cache.admitsLarge(offset, bytes)
                            : isReadAgain || cache.admits())) {
                cache.keep(offset, packed.decompressed());
            }
            return packed;
        } catch (RuntimeException e) {
            throw malformed(block, e);
        }
    }

    private PackedBlock open(int block, byte[] stored, byte[] scratch) {
        try {
            return decompressorOf(block).open(stored, scratch);
        } catch (PackedBlock.Malformed e) {
            throw corruption(block, "cannot be decompressed: " + e.getMessage());
        }
    }

    /** Returns the first entry of a block. A packed block is decompressed only up to its key. */
    LargeEntries.Entry firstEntry(int block) {
        if (!isPacked(block)) {
            MemorySegment bytes = read(block);
            Operation first = new Operation();
            return new LargeEntries.Entry(
                    EntryLayout.read(bytes, start(block, bytes), first), first);
        }
        touch(block);
        PackedBlock packed = open(block, stored(block), new byte[0]);
        try {
            return packed.firstEntry();
        } catch (RuntimeException e) {
            throw malformed(block, e);
        }
    }

    private MemorySegment decompressed(int block, boolean usesCache) {
        byte[] plain = arePacked ? unpacked(block, usesCache) : decompressedWhole(block, usesCache);
        MemorySegment bytes = MemorySegment.ofArray(plain).asReadOnly();
        if (states.of(block) != VERIFIED && !trusted.getAsBoolean()) {
            checkEntries(block, bytes);
        }
        return bytes;
    }

    private byte[] unpacked(int block, boolean usesCache) {
        int entries = index.entries(block);
        int dataBytes = index.dataBytes(block);
        byte[] scratch = ScratchArrays.take();
        PackedBlock packed = packed(block, usesCache, LargeEntries.isLarge(index, block), scratch);
        try {
            return packed.unpack(entries, dataBytes);
        } catch (RuntimeException e) {
            throw malformed(block, e);
        } finally {
            ScratchArrays.give(scratch);
        }
    }

    /** Reads a compressed block of format version 1. */
    private byte[] decompressedWhole(int block, boolean usesCache) {
        BlockCompressor algorithm = decompressorOf(block).compressor();
        int dataBytes = index.dataBytes(block);
        byte[] stored = usesCache ? fetch(block) : stored(block);
        byte[] plain = new byte[dataBytes];
        try {
            algorithm.decompress(stored, stored.length, plain, dataBytes);
        } catch (RuntimeException e) {
            throw malformed(block, e);
        }
        return plain;
    }

    /** Returns a copy of a block's stored bytes that matches its checksum. */
    byte[] stored(int block) {
        long offset = index.offset(block);
        int length = index.storedBytes(block);
        int expected = index.checksum(block);
        MappedReads.settle();
        byte[] stored = Bytes.copy(file, offset, length);
        MappedReads.settle();
        int actual = StoredChecksum.of(stored);
        if (actual != expected) {
            throw StoredChecksum.mismatch(name, offset, part(block), expected, actual);
        }
        return stored;
    }

    private BlockDecompressor decompressorOf(int block) {
        byte id = index.compression(block);
        if (decompressor == null || decompressor.compressor().id() != id) {
            throw corruption(block, "needs compressor " + id);
        }
        return decompressor;
    }

    private LogKVException.Corruption malformed(int block, RuntimeException cause) {
        return corruption(block, "cannot be decompressed: " + cause);
    }

    private LogKVException.Corruption corruption(int block, String problem) {
        return new LogKVException.Corruption(
                name, index.offset(block), part(block) + " " + problem);
    }

    private static String part(int block) {
        return "data block " + block;
    }
}
