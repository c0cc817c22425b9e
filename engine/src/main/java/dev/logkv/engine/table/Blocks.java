package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Preloader;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.ScratchArrays;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The data blocks of an open table, of any version. Each read copies a block and verifies the copy,
 * which stays readable as long as a reader refers to it. Thread-safe.
 *
 * <p>Only {@link #search}, {@link #hot} and {@link #readCached} use the block cache. All other
 * methods read the file, as verification and the inputs of a compaction must.
 */
final class Blocks {

    /**
     * The size of the largest uncompressed block that is copied. A larger block has a single entry,
     * and is verified in the mapping.
     */
    static final int COPIED_BYTES_MAX = 64 << 10;

    private final CachedFile cache;
    private final MemorySegment file;
    private final BlockIndex index;
    private final String name;
    private final @Nullable BlockDecompressor decompressor;
    private final boolean arePacked;
    private final Preloader preloader;

    /** Null unless the blocks consist of pieces. */
    private final @Nullable Pieces pieces;

    Blocks(
            CachedFile cache,
            BlockIndex index,
            @Nullable BlockCompressor compressor,
            int version,
            Preloader preloader,
            @Nullable Pieces pieces) {
        this.cache = cache;
        this.file = cache.mapping();
        this.index = index;
        this.name = cache.name();
        this.decompressor =
                compressor == null ? null : new BlockDecompressor(cache, version, compressor);
        this.arePacked = version >= TableHeader.PACKED && pieces == null;
        this.preloader = preloader;
        this.pieces = pieces;
    }

    /**
     * Reads a block from the file.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    EntryBlock read(int block) {
        index.verifyEntry(block);
        return read(block, false);
    }

    /**
     * Like {@link #read}, through the block cache. Reads nothing else of the file. The caller has
     * found no {@link #hot} block, and has verified the block's descriptor.
     */
    EntryBlock readCached(int block) {
        return read(block, true);
    }

    /**
     * Returns a block that is {@linkplain #isCachedIfHot cached because it is hot}, or null. Reads
     * nothing of the file, not even the index.
     */
    @Nullable EntryBlock hot(int block) {
        MemorySegment image = pieces == null ? null : cache.image(block);
        return image == null ? null : EntryBlock.ofImage(image);
    }

    /** Returns whether {@link #readCached} may find a block in the block cache. */
    boolean isCacheable(int block) {
        return isPacked(block)
                || isLargePiece(block)
                || isCachedIfHot(block)
                || (cache.isScarce() && index.storedBytes(block) <= CachedFile.READ_BYTES_MAX);
    }

    /**
     * Returns whether a block enters the cache only after repeated reads, so not by one scan. It is
     * cached verified and decompressed, and read there in place.
     */
    boolean isCachedIfHot(int block) {
        return pieces != null
                && !isLargePiece(block)
                && !LargeEntries.isLarge(index, block)
                && index.dataBytes(block) <= CachedFile.READ_BYTES_MAX / 2
                && !cache.isScarce();
    }

    private EntryBlock read(int block, boolean usesCache) {
        if (isPacked(block)) {
            return checked(block, MemorySegment.ofArray(unpacked(block, usesCache)));
        }
        if (!isCompressed(block) && index.storedBytes(block) > COPIED_BYTES_MAX) {
            return inMapping(block, usesCache);
        }
        if (usesCache && isLargePiece(block)) {
            return largePiece(block);
        }
        EntryBlock read = entriesOf(block, usesCache ? fetch(block) : stored(block));
        if (usesCache && isCachedIfHot(block)) {
            cache.missImage(block, index.dataBytes(block), read::image);
        }
        return read;
    }

    private EntryBlock entriesOf(int block, byte[] stored) {
        if (pieces != null) {
            return isCompressed(block) ? inPieces(block, stored) : uncompressed(block, stored);
        }
        return checked(
                block,
                isCompressed(block)
                        ? decompressedWhole(block, stored)
                        : MemorySegment.ofArray(stored));
    }

    private EntryBlock inMapping(int block, boolean mustLoad) {
        long offset = index.offset(block);
        int length = index.storedBytes(block);
        if (mustLoad && cache.isScarce()) {
            cache.load(offset, length);
        }
        preloader.require(offset, length);
        checkStored(block);
        MemorySegment bytes = file.asSlice(offset, length);
        try {
            return pieces == null
                    ? checked(block, bytes)
                    : PieceBlock.ofMapped(bytes, index.entries(block));
        } catch (PackedBlock.Malformed e) {
            throw malformedPiece(block);
        }
    }

    private EntryBlock uncompressed(int block, byte[] stored) {
        try {
            return PieceBlock.ofUncompressed(stored, index.entries(block));
        } catch (PackedBlock.Malformed e) {
            throw malformedPiece(block);
        }
    }

    private EntryBlock checked(int block, MemorySegment bytes) {
        return EntryLayout.check(bytes, index, block, name);
    }

    private PieceBlock inPieces(int block, byte[] stored) {
        try {
            return PieceBlock.ofCompressed(
                    stored,
                    index.entries(block),
                    index.dataBytes(block),
                    Objects.requireNonNull(pieces),
                    () -> malformedPiece(block));
        } catch (PackedBlock.Malformed e) {
            throw malformedPiece(block);
        }
    }

    /** Reads a block whose one piece the block cache may hold, as it does for a get. */
    private EntryBlock largePiece(int block) {
        long offset = index.offset(block);
        byte[] cached = cache.decompressed(offset, new byte[0]);
        if (cached != null) {
            if (!EntryLayout.readChecked(cached, 0, cached.length, new Operation())) {
                throw malformedPiece(block);
            }
            return EntryBlock.ofOne(cached);
        }
        PieceBlock read = inPieces(block, fetch(block));
        if (cache.admitsLarge(offset, index.dataBytes(block))) {
            cache.keep(offset, read.plain());
        }
        return read;
    }

    private boolean isLargePiece(int block) {
        return pieces != null
                && isCompressed(block)
                && index.entries(block) == 1
                && index.dataBytes(block) >= Pieces.CACHED_BYTES_MIN;
    }

    /** Like {@link #stored}; avoids the mapping if memory is scarce. */
    private byte[] fetch(int block) {
        return fetch(block, () -> {});
    }

    private byte[] fetch(int block, Runnable onDiskRead) {
        if (!cache.isScarce()) {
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
     * Verifies the checksum of a block's stored bytes, without decompressing them.
     *
     * @throws LogKVException.Corruption if the block is corrupt
     */
    void checkStored(int block) {
        long offset = index.offset(block);
        int actual = StoredChecksum.of(file, offset, index.storedBytes(block));
        if (actual != index.checksum(block)) {
            throw StoredChecksum.mismatch(name, offset, part(block), index.checksum(block), actual);
        }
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

    /** Returns the first entry of a block, which is decompressed only up to its key if possible. */
    LargeEntries.Entry firstEntry(int block) {
        if (!isPacked(block)) {
            return LargeEntries.Entry.firstOf(read(block));
        }
        PackedBlock packed = open(block, stored(block), new byte[0]);
        try {
            return packed.firstEntry();
        } catch (RuntimeException e) {
            throw malformed(block, e);
        }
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
    private MemorySegment decompressedWhole(int block, byte[] stored) {
        BlockCompressor algorithm = decompressorOf(block).compressor();
        byte[] plain = new byte[index.dataBytes(block)];
        try {
            algorithm.decompress(stored, stored.length, plain, plain.length);
        } catch (RuntimeException e) {
            throw malformed(block, e);
        }
        return MemorySegment.ofArray(plain);
    }

    /** Returns a copy of a block's stored bytes that matches its checksum. */
    byte[] stored(int block) {
        long offset = index.offset(block);
        int length = index.storedBytes(block);
        int expected = index.checksum(block);
        MappedReads.settle();
        preloader.require(offset, length);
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

    private LogKVException.Corruption malformedPiece(int block) {
        return corruption(block, "has a malformed piece");
    }

    private LogKVException.Corruption corruption(int block, String problem) {
        return new LogKVException.Corruption(
                name, index.offset(block), part(block) + " " + problem);
    }

    private static String part(int block) {
        return "data block " + block;
    }
}
