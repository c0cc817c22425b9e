package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.ColdPages;
import dev.logkv.engine.base.cache.Preloader;
import dev.logkv.engine.base.compression.BlockCompressor;
import org.jspecify.annotations.Nullable;

/**
 * The index, locator and data blocks of an open {@link Table}. Created on the table's first use,
 * after its index has been verified. Thread-safe.
 */
final class TableContents {

    private final CachedFile file;
    private final TableFooter footer;
    private final BlockIndex index;
    private final Locator locator;
    private final @Nullable Pieces pieces;
    private final Blocks blocks;
    private final LargeEntries largeEntries;
    private final ColdPages coldBlocks;

    /**
     * @param number the table's number
     * @param isFresh whether this process has just written the table
     */
    TableContents(
            CachedFile file,
            long number,
            TableFooter footer,
            BlockIndex index,
            @Nullable BlockCompressor compressor,
            boolean isFresh) {
        this.file = file;
        this.footer = footer;
        this.index = index;
        this.coldBlocks = new ColdPages(file);
        Preloader preloader = new Preloader(file, isFresh);
        this.pieces =
                footer.hasPieces()
                        ? new Pieces(file, preloader, number, footer.locatorOffset())
                        : null;
        this.locator =
                footer.hasPieces()
                        ? new PieceLocator(file, footer, index, preloader, number)
                        : new BlockLocator(file, footer, index, preloader);
        this.blocks = new Blocks(file, index, compressor, footer.version(), preloader, pieces);
        this.largeEntries = new LargeEntries(blocks, index, number);
    }

    BlockIndex index() {
        return index;
    }

    Locator locator() {
        return locator;
    }

    /** Returns null for a table of the versions before 4. */
    @Nullable Pieces pieces() {
        return pieces;
    }

    Blocks blocks() {
        return blocks;
    }

    LargeEntries largeEntries() {
        return largeEntries;
    }

    boolean isMemoryScarce() {
        return file.isScarce();
    }

    /** Reads a block, and checks all of its entries at once. */
    EntryBlock readWhole(int block) {
        return blocks.read(block).complete();
    }

    /** Reads a block, and loads nothing else of the file. */
    EntryBlock readAlone(int block) {
        index.verifyEntry(block);
        file.load(index.offset(block), index.storedBytes(block));
        return blocks.read(block);
    }

    /**
     * Reads a block for a scan that has verified its descriptor, and has not found it {@linkplain
     * Blocks#hot hot}.
     *
     * @param usesCache whether the block may come from the block cache, and enter it
     */
    EntryBlock readForScan(int block, boolean usesCache) {
        if (usesCache && blocks.isCacheable(block)) {
            return blocks.readCached(block);
        }
        loadForScan(block);
        return blocks.read(block);
    }

    /** Loads a block for a scan, with read-ahead, if memory is scarce. */
    void loadForScan(int block) {
        if (isMemoryScarce()) {
            index.verifyEntry(block);
            coldBlocks.load(index.offset(block), index.storedBytes(block));
        }
    }

    /**
     * Loads and verifies the index for the next compaction step.
     *
     * @return the block loader for that step, see {@link #readForCompaction}
     * @throws LogKVException.Corruption if the index is corrupt
     */
    ColdPages beginMerge() {
        file.load(footer.indexOffset(), footer.indexBytes());
        index.verifyAll();
        return new ColdPages(file);
    }

    /**
     * Reads a block for a compaction, with read-ahead.
     *
     * @param cold the result of {@link #beginMerge}
     */
    EntryBlock readForCompaction(int block, ColdPages cold) {
        index.verifyEntry(block);
        cold.load(index.offset(block), index.storedBytes(block));
        return readWhole(block);
    }
}
