package dev.logkv.engine.table.legacy;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.PieceSums;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.Search;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The index of a table; see {@link IndexLayout}. One checksum covers all of it, so it is verified
 * when it is first used, and later reads verify their parts against checksums on the heap.
 * Thread-safe.
 */
final class BlockIndex {
    private static final int GRANULE_BITS = 9;
    private static final int PREFIX_BYTES = Long.BYTES;

    private final PieceLoader loader;
    private final TableFooter footer;
    private final IndexLayout layout;
    private final int blocks;
    private final MemorySegment bytes;
    private final PieceSums sums;
    private final long separators;

    /**
     * @throws LogKVException.Corruption if the index is corrupt
     */
    BlockIndex(PieceLoader loader, TableFooter footer) {
        this.loader = loader;
        this.footer = footer;
        layout = IndexLayout.of(footer);
        blocks = footer.pieces();
        bytes = loader.mapping().asSlice(footer.index().offset(), footer.index().bytes());
        separators = pageChecksum(BlockLocator.pages(footer.locatorLines()));
        long size = bytes.byteSize();
        sums =
                new PieceSums(
                        bytes, 0, size, GRANULE_BITS, new int[(int) (size >> GRANULE_BITS) + 1], 0);
        loader.beginBulk();
        if (!sums.record(actual -> actual == footer.index().checksum()) || separators > size) {
            footer.index().check(loader.mapping(), loader.name());
            throw corruption("the index is malformed");
        }
    }

    private long pageChecksum(long page) {
        return layout.descriptor(blocks, blocks) + page * Integer.BYTES;
    }

    /** Returns the checksum of a page of the locator. */
    int checksumOfPage(long page) {
        return bytes.get(Layouts.U32, use(pageChecksum(page), Integer.BYTES, true));
    }

    /** Loads a range and verifies it if asked to. Returns its offset. */
    private long use(long at, int count, boolean verifies) {
        loader.prepare(footer.index().offset() + at, count, Access.INDEX);
        if (verifies && !sums.matches(at, at + count)) {
            throw corruption("checksum mismatch in the index");
        }
        return at;
    }

    Block block(int number) {
        Block block =
                layout.block(
                        bytes,
                        use(layout.descriptor(number, blocks), layout.descriptorBytes(), true));
        if (!block.isPlausible(footer.locatorOffset())) {
            throw invalid(number);
        }
        return block;
    }

    /** Returns the separator of a block. If it is not verified, it may be any key. */
    BucketKey separator(int block, boolean verifies) {
        long fence = use((long) block * IndexLayout.FENCE_BYTES, IndexLayout.FENCE_BYTES, verifies);
        long lengths = bytes.get(Layouts.U64, fence + PREFIX_BYTES);
        byte[] prefix =
                ByteBuffer.allocate(PREFIX_BYTES).putLong(bytes.get(Layouts.U64, fence)).array();
        byte[] key = Arrays.copyOf(prefix, (char) (lengths >>> Integer.SIZE));
        int rest = key.length - PREFIX_BYTES;
        if (rest > 0) {
            long descriptor =
                    use(layout.descriptor(block, blocks), layout.descriptorBytes(), verifies);
            long at =
                    separators
                            + layout.separator(bytes, descriptor)
                            + (layout.isCompact() ? 0 : PREFIX_BYTES);
            if (at >= separators && at <= bytes.byteSize() - rest) {
                Bytes.copy(bytes, use(at, rest, verifies), key, PREFIX_BYTES, rest);
            } else if (verifies) {
                throw invalid(block);
            }
        }
        return new BucketKey((int) lengths, key);
    }

    /** Returns the number of blocks whose separator is before a key. */
    int countBefore(BucketKey place) {
        int low =
                Search.firstFailing(
                        0, blocks, block -> separator(block, false).compareTo(place) < 0);
        // The separators were written in order, so the result is right if its two neighbors are.
        if ((low > 0 && separator(low - 1, true).compareTo(place) >= 0)
                || (low < blocks && separator(low, true).compareTo(place) < 0)) {
            throw corruption("checksum mismatch in the index");
        }
        return low;
    }

    private LogKVException.Corruption invalid(int block) {
        return corruption("the index has an invalid entry for block " + block);
    }

    private LogKVException.Corruption corruption(String problem) {
        MappedReads.settle(); // otherwise a read error would look like corruption
        return new LogKVException.Corruption(loader.name(), footer.index().offset(), problem);
    }
}
