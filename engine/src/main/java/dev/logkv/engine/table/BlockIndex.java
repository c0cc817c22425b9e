package dev.logkv.engine.table;

import static dev.logkv.engine.table.IndexLayout.PREFIX_BYTES;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.SideArray;
import dev.logkv.engine.base.cache.WarmPages;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.PieceSums;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Keys;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The block index of a table: the key range and file location of each data block. One checksum
 * covers the entire index. See {@link IndexLayout} for fences, descriptors and separators.
 * Thread-safe.
 */
final class BlockIndex {

    /**
     * An open table's index keeps a checksum in memory for each granule of its bytes. If the memory
     * budget has no room for that many checksums, the granule size is shifted left by this many
     * bits, at most twice.
     */
    private static final int COARSER_BITS = 3;

    private final MemorySegment bytes;
    private final String name;
    private final int checksum;
    private final IndexLayout layout;
    private final long offset;
    private final int blocks;
    private final long descriptors;
    private final long pageChecksums;
    private final long separators;

    /** The in-memory checksums of the index's granules. Null if it is being salvaged. */
    private final @Nullable Sums sums;

    private record Sums(PieceSums pieces, int pieceBytes) {}

    /**
     * Loads the index's pages before they are accessed. Null if this index is not read from the
     * mapping of an open table.
     */
    private final @Nullable WarmPages pages;

    /**
     * Reads the index of a file, which the caller has loaded into the page cache. Its searches and
     * separators throw {@link LogKVException.Corruption} rather than use a corrupt entry. A
     * descriptor must be {@linkplain #verifyEntry verified} before it is used.
     *
     * @throws LogKVException.Corruption if the index is corrupt
     */
    BlockIndex(CachedFile file, TableFooter footer, boolean isFresh) {
        this(
                sumsOf(file, footer),
                new WarmPages(file, footer.indexOffset()),
                file.mapping().asSlice(footer.indexOffset(), footer.indexBytes()),
                footer,
                file.name());
        // Check the structure too, unless this process has just written the file.
        if (!isFresh) {
            checkParts(footer);
        }
    }

    private void checkParts(TableFooter footer) {
        for (int block = 0; block < blocks; block++) {
            if (!isPlausible(block, footer.locatorOffset()) || !hasSeparator(block)) {
                throw new LogKVException.Corruption(
                        name, offset, "the index has an invalid entry for block " + block);
            }
        }
    }

    private BlockIndex(
            @Nullable Sums sums,
            @Nullable WarmPages pages,
            MemorySegment index,
            TableFooter footer,
            String name) {
        this.name = name;
        this.checksum = footer.indexChecksum();
        this.pages = pages;
        this.sums = sums;
        bytes = index;
        layout = footer.indexLayout();
        offset = footer.indexOffset();
        blocks = footer.blocks();
        descriptors = IndexLayout.descriptors(blocks);
        pageChecksums = layout.pageChecksums(blocks);
        separators = layout.separators(blocks, footer.locatorLines());
    }

    /**
     * Returns an unverified index, which may be corrupt. The caller may use only blocks that {@link
     * #isPlausible} accepts, and no separators.
     *
     * @param index the bytes of the index alone
     */
    static BlockIndex unchecked(MemorySegment index, TableFooter footer, String name) {
        return new BlockIndex(null, null, index, footer, name);
    }

    /**
     * Returns an index over a copy of its bytes, whose checksum the caller has verified.
     *
     * @throws LogKVException.Corruption if its content is invalid despite the checksum
     */
    static BlockIndex ofCopy(MemorySegment index, TableFooter footer, String name) {
        BlockIndex copy = unchecked(index, footer, name);
        copy.checkParts(footer);
        return copy;
    }

    /**
     * Verifies the checksum of a table's index.
     *
     * @throws LogKVException.Corruption if it does not match
     */
    static void verify(MemorySegment file, TableFooter footer, String name) {
        StoredChecksum.check(
                file,
                footer.indexOffset(),
                footer.indexBytes(),
                footer.indexChecksum(),
                name,
                "index");
    }

    /**
     * Verifies an index, and records the checksums with which later reads verify their parts of it.
     */
    private static Sums sumsOf(CachedFile file, TableFooter footer) {
        long size = footer.indexBytes();
        MemorySegment bytes = file.mapping().asSlice(footer.indexOffset(), size);
        int bits = PieceSums.PIECE_BITS;
        SideArray<int[]> fine = SideArray.ofInts(file, (size >> bits) + 1);
        int[] known = (file.isScarce() ? fine.large() : fine).get();
        if (known == null) {
            bits += COARSER_BITS;
            known = SideArray.ofInts(file, (size >> bits) + 1).get();
        }
        if (known == null) {
            bits += COARSER_BITS;
            known = new int[(int) (size >> bits) + 1];
        }
        PieceSums pieces = new PieceSums(bytes, 0, size, bits, known, 0);
        if (!pieces.record(actual -> actual == footer.indexChecksum())) {
            // This error has the expected and the actual checksum, unless the bytes have changed.
            verify(file.mapping(), footer, file.name());
            throw new LogKVException.Corruption(
                    file.name(), footer.indexOffset(), "checksum mismatch in the index");
        }
        return new Sums(pieces, 1 << bits);
    }

    /** Verifies the checksum of this index, which may be a corrected copy of the stored one. */
    void verifyAll() {
        int actual = StoredChecksum.of(bytes, 0, bytes.byteSize());
        if (actual != checksum) {
            throw StoredChecksum.mismatch(name, offset, "index", checksum, actual);
        }
    }

    /**
     * Loads a block's descriptor if memory is scarce. Verifies it, unless this index is unchecked.
     */
    void verifyEntry(int block) {
        verifyBytes(descriptor(block), layout.descriptorBytes());
    }

    /**
     * Loads a byte range of the index if memory is scarce. A verifying index extends the range to
     * whole checksummed granules.
     */
    private void load(long at, int count) {
        if (pages != null) {
            int piece = sums == null ? 1 : sums.pieceBytes();
            long from = at & -piece;
            pages.require(offset + from, ((at + count - 1) | (piece - 1)) + 1 - from);
        }
    }

    /** Verifies the fences of some adjacent blocks. Both bounds are inclusive. */
    private void verifyFences(int first, int last) {
        verifyBytes(
                (long) first * IndexLayout.FENCE_BYTES,
                (last - first + 1) * IndexLayout.FENCE_BYTES);
    }

    /** Verifies the descriptors and suffixes of some adjacent blocks, whose fences are verified. */
    private void verifySuffixes(int first, int last) {
        verifyBytes(descriptor(first), (last - first + 1) * layout.descriptorBytes());
        long from = separators + layout.separator(bytes, descriptor(first));
        int length = separatorBytes(last);
        long to = separatorStart(last, length) + length;
        if (from < to) {
            verifyBytes(from, (int) (to - from));
        }
    }

    /**
     * Verifies the bytes that decide how a key compares with the separators of one block or of two
     * adjacent ones. Those mostly share their checksummed granules.
     */
    private void verifyComparisons(int first, int last, int bucket, long prefix) {
        verifyFences(first, last);
        int firstTie = compareFence(first, bucket, prefix) == 0 ? first : first + 1;
        int lastTie = compareFence(last, bucket, prefix) == 0 ? last : last - 1;
        if (firstTie <= lastTie) {
            verifySuffixes(firstTie, lastTie);
        }
    }

    private void verifyBytes(long at, int count) {
        load(at, count);
        if (sums != null && !sums.pieces().matches(at, at + count)) {
            throw new LogKVException.Corruption(name, offset, "checksum mismatch in the index");
        }
    }

    /**
     * Returns the offset at which a block's separator would start if it were stored whole, after
     * verifying its fence and its suffix. Only the suffix may be read there.
     */
    private long separatorAt(int block) {
        verifyFences(block, block);
        verifySuffixes(block, block);
        return separatorStart(block, separatorBytes(block));
    }

    /** Like {@link #separatorAt}, but verifies only if the suffix is outside the index. */
    private long unverifiedSeparatorAt(int block) {
        int length = separatorBytes(block);
        if (length <= PREFIX_BYTES) {
            return 0;
        }
        load(descriptor(block), layout.descriptorBytes());
        long at = separatorStart(block, length);
        if (at < separators - PREFIX_BYTES || at > bytes.byteSize() - length) {
            return separatorAt(block);
        }
        load(at + PREFIX_BYTES, length - PREFIX_BYTES);
        return at;
    }

    private long separatorStart(int block, int length) {
        return separators
                + layout.separator(bytes, descriptor(block))
                - layout.omittedBytes(length);
    }

    private int separatorBytes(int block) {
        long fence = (long) block * IndexLayout.FENCE_BYTES;
        load(fence, IndexLayout.FENCE_BYTES);
        return IndexLayout.keyBytes(bytes, fence);
    }

    /**
     * Returns whether a block's descriptor is within the data section and has consistent lengths.
     *
     * @param end the offset at or before which all blocks must end
     */
    boolean isPlausible(int block, long end) {
        return offset(block) >= TableHeader.BYTES
                && offset(block) <= end
                && storedBytes(block) > 0
                && storedBytes(block) <= end - offset(block)
                && dataBytes(block) > 0
                && (compression(block) == 0
                        ? dataBytes(block) == storedBytes(block)
                        : Math.max(dataBytes(block), storedBytes(block))
                                <= IndexLayout.COMPRESSED_BYTES_MAX)
                && entries(block) > 0
                && entriesEnd(block) > 0;
    }

    /**
     * Returns whether a block's separator is within the index and matches the prefix in its fence.
     */
    private boolean hasSeparator(int block) {
        long keys = bytes.byteSize() - separators;
        long from = layout.separator(bytes, descriptor(block));
        long fence = (long) block * IndexLayout.FENCE_BYTES;
        int keyBytes = IndexLayout.keyBytes(bytes, fence);
        return from >= 0
                && from <= keys
                && keyBytes - layout.omittedBytes(keyBytes) <= keys - from
                && IndexLayout.prefix(bytes, fence)
                        == (layout.isCompact()
                                ? Keys.prefix(
                                        separatorPrefix(fence, Math.min(keyBytes, PREFIX_BYTES)))
                                : Keys.prefix(bytes, separators + from, keyBytes));
    }

    int blocks() {
        return blocks;
    }

    /**
     * Returns the number of blocks whose separator is before a key. A search for that key starts in
     * the last of them.
     */
    int blocksBefore(BucketKey place) {
        return blocksBefore(place, 0);
    }

    /** Like {@link #blocksBefore(BucketKey)}, given that the result is at least {@code known}. */
    int blocksBefore(BucketKey place, int known) {
        long prefix = Keys.prefix(place.key());
        int low = known;
        int high = blocks;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBeforeUnverified(middle, place, prefix)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        // The binary search compared the key with separators (the keys between blocks) without
        // verifying their checksums. They were written in order, so the block that it found is
        // right if the separator before it and the one after it are intact. Verify only those.
        if (blocks > 0) {
            verifyComparisons(
                    Math.max(low - 1, 0), Math.min(low, blocks - 1), place.bucket(), prefix);
        }
        return low;
    }

    private int compareFence(int block, int bucket, long prefix) {
        long fence = (long) block * IndexLayout.FENCE_BYTES;
        load(fence, IndexLayout.FENCE_BYTES);
        int order = Integer.compare(IndexLayout.bucket(bytes, fence), bucket);
        return order != 0 ? order : Long.compareUnsigned(IndexLayout.prefix(bytes, fence), prefix);
    }

    /**
     * Returns the only block that can contain a key, or -1 if none or several can. A key that
     * equals a separator may be on either side of it.
     */
    int blockOf(BucketKey place) {
        int next = blocksBefore(place);
        boolean mayBeNext =
                next < blocks
                        && compareFence(next, place.bucket(), Keys.prefix(place.key())) == 0
                        && isSeparator(next, place.bucket(), place.key());
        return mayBeNext ? -1 : next - 1;
    }

    /** Returns whether the separator of a block is before a key. */
    boolean isBefore(int block, BucketKey place) {
        long prefix = Keys.prefix(place.key());
        verifyComparisons(block, block, place.bucket(), prefix);
        return isBeforeUnverified(block, place, prefix);
    }

    private boolean isBeforeUnverified(int block, BucketKey place, long prefix) {
        int order = compareFence(block, place.bucket(), prefix);
        if (order != 0) {
            return order < 0;
        }
        long separator = unverifiedSeparatorAt(block);
        return Keys.compare(bytes, separator, separatorBytes(block), place.key(), PREFIX_BYTES) < 0;
    }

    /**
     * Returns whether a key equals a block's separator, as it does if the key's versions continue
     * in that block.
     */
    boolean isSeparator(int block, int bucket, byte[] key) {
        long separator = separatorAt(block);
        return compareFence(block, bucket, Keys.prefix(key)) == 0
                && Keys.compare(bytes, separator, separatorBytes(block), key, PREFIX_BYTES) == 0;
    }

    /** Returns the file offset of a block. */
    long offset(int block) {
        return layout.offset(bytes, descriptor(block));
    }

    int storedBytes(int block) {
        return layout.storedBytes(bytes, descriptor(block));
    }

    /** Returns the length of a block before compression. */
    int dataBytes(int block) {
        return layout.dataBytes(bytes, descriptor(block));
    }

    int checksum(int block) {
        return layout.checksum(bytes, descriptor(block));
    }

    int entries(int block) {
        return layout.entries(bytes, descriptor(block));
    }

    byte compression(int block) {
        return layout.compression(bytes, descriptor(block));
    }

    /**
     * Returns the offset within a block at which the entries end and the array of entry offsets
     * begins.
     */
    int entriesEnd(int block) {
        long descriptor = descriptor(block);
        return layout.dataBytes(bytes, descriptor)
                - EntryLayout.OFFSET_BYTES * layout.entries(bytes, descriptor);
    }

    /** Returns the checksum of a page of the locator. */
    int pageChecksum(int page) {
        long at = pageChecksums + (long) page * Integer.BYTES;
        load(at, Integer.BYTES);
        return bytes.get(Layouts.U32, at);
    }

    /** Returns the separator of a block. */
    BucketKey separator(int block) {
        long fence = (long) block * IndexLayout.FENCE_BYTES;
        long from = separatorAt(block);
        byte[] key = separatorPrefix(fence, IndexLayout.keyBytes(bytes, fence));
        if (key.length > PREFIX_BYTES) {
            Bytes.copy(bytes, from + PREFIX_BYTES, key, PREFIX_BYTES, key.length - PREFIX_BYTES);
        }
        return new BucketKey(IndexLayout.bucket(bytes, fence), key);
    }

    /** Returns an array of some length that starts with the prefix in a fence. */
    private byte[] separatorPrefix(long fence, int length) {
        long prefix = IndexLayout.prefix(bytes, fence);
        return Arrays.copyOf(ByteBuffer.allocate(PREFIX_BYTES).putLong(prefix).array(), length);
    }

    /**
     * Returns the inclusive upper bound of a block's keys.
     *
     * @param last the upper bound of the table's keys
     */
    BucketKey lastPlace(int block, BucketKey last) {
        return block + 1 < blocks ? separator(block + 1) : last;
    }

    private long descriptor(int block) {
        return descriptors + (long) block * layout.descriptorBytes();
    }

    /**
     * Returns the last block that starts at or before a file offset, or 0. The result is not
     * verified.
     */
    int blockAt(long fileOffset) {
        int low = 0;
        int high = blocks - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            load(descriptor(middle), layout.descriptorBytes());
            if (offset(middle) <= fileOffset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
