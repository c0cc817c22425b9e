package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.LogKVException;
import dev.logkv.engine.cache.CachedFile;
import dev.logkv.engine.cache.ColdPages;
import org.jspecify.annotations.Nullable;

/**
 * The index, locator and data blocks of an open {@link Table}. This class decides when they are
 * loaded and verified. Created on the table's first use, after its index has been verified.
 * Thread-safe.
 */
final class TableContents {

    private final CachedFile file;
    private final TableFooter footer;
    private final String name;
    private final @Nullable BlockCompressor compressor;
    private final boolean fresh;
    private final BlockIndex index;
    private final Locator locator;
    private final Blocks blocks;
    private final MappedBlocks mappedBlocks;
    private final LargeEntries largeEntries;
    private final ColdPages coldBlocks;

    /** Whether the index is verified. Racing threads may each verify it. */
    private boolean indexVerified;

    /** See {@link #verifying}. Created on first use; racing threads may each create it. */
    private volatile @Nullable TableContents verifying;

    TableContents(
            CachedFile file,
            TableFooter footer,
            @Nullable BlockCompressor compressor,
            boolean fresh) {
        this(file, footer, new BlockIndex(file, footer, fresh), compressor, fresh);
    }

    /**
     * Creates the contents with an index that has already been read.
     *
     * @param fresh whether this process has just written the table
     */
    TableContents(
            CachedFile file,
            TableFooter footer,
            BlockIndex index,
            @Nullable BlockCompressor compressor,
            boolean fresh) {
        this.file = file;
        this.compressor = compressor;
        this.verifying = index.isVerifying() ? this : null;
        this.footer = footer;
        this.name = file.name();
        this.fresh = fresh;
        this.indexVerified = !fresh || isMemoryScarce();

        this.index = index;
        this.coldBlocks = new ColdPages(file);
        this.locator = new Locator(file, footer, index, this::isTrusted, this::verifyIndex);
        this.blocks =
                new Blocks(file, index, compressor, footer.version(), this::isTrusted, coldBlocks);
        this.mappedBlocks = new MappedBlocks(file, footer, index, blocks);
        this.largeEntries = new LargeEntries(blocks, index, TableFiles.number(name).orElse(0));
    }

    /**
     * Returns whether blocks and locator pages may be used without verification. That ends once
     * memory is scarce, because a page may then have been evicted and read back from disk.
     */
    private boolean isTrusted() {
        return fresh && !isMemoryScarce();
    }

    /**
     * Returns a view of these contents that verifies checksums on every read.
     *
     * @throws LogKVException.Corruption if the index is corrupt
     */
    TableContents verifying() {
        TableContents known = verifying;
        if (known == null) {
            file.load(footer.indexOffset(), footer.indexBytes());
            BlockIndex checked = index.verifying(file, footer);
            known = new TableContents(file, footer, checked, compressor, fresh);
            verifying = known;
        }
        return known;
    }

    /**
     * Returns a copy with its own record of verified blocks. A block read through the copy is still
     * verified on its first use through this object.
     */
    TableContents separate() {
        return new TableContents(file, footer, index, compressor, fresh);
    }

    /** Loads just one block, and verifies its checksum even if it is trusted. */
    void loadForSample(int block) {
        file.load(index.offset(block), index.storedBytes(block));
        blocks.checkAgain(block);
    }

    BlockIndex index() {
        return index;
    }

    Locator locator() {
        return locator;
    }

    Blocks blocks() {
        return blocks;
    }

    MappedBlocks mappedBlocks() {
        return mappedBlocks;
    }

    LargeEntries largeEntries() {
        return largeEntries;
    }

    boolean isMemoryScarce() {
        return file.isScarce();
    }

    /** Loads a block for a scan, with read-ahead, if memory is scarce. */
    void loadForScan(int block) {
        if (isMemoryScarce()) {
            coldBlocks.load(index.offset(block), index.storedBytes(block));
        }
    }

    /**
     * Loads and verifies the index for the next compaction step. Only one compaction may read the
     * table at a time.
     *
     * @return the block loader for that step, see {@link #loadForCompaction}
     * @throws LogKVException.Corruption if the index is corrupt
     */
    ColdPages beginMerge() {
        file.load(footer.indexOffset(), footer.indexBytes());
        index.verifyAll(footer, name);
        indexVerified = true;
        return new ColdPages(file);
    }

    /**
     * Loads a block for a compaction, with read-ahead, and verifies its checksum. Otherwise the
     * compaction would copy corrupt data under a new, valid checksum.
     *
     * @param cold the result of {@link #beginMerge}
     * @throws LogKVException.Corruption if the block is corrupt
     */
    void loadForCompaction(int block, ColdPages cold) {
        cold.load(index.offset(block), index.storedBytes(block));
        blocks.checkAgain(block);
    }

    /**
     * Verifies the index of a table that this process has just written, once memory is scarce. Must
     * be called before the index is used, because a corrupt index key would make a key appear
     * absent.
     *
     * @throws LogKVException.Corruption if the index is corrupt
     */
    void verifyIndex() {
        if (!indexVerified && isMemoryScarce()) {
            file.load(footer.indexOffset(), footer.indexBytes());
            BlockIndex.verify(file.mapping(), footer, name);
            indexVerified = true;
        }
    }
}
