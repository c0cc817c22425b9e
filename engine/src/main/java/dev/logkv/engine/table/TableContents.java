package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.LogKVException;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.fs.ColdPages;
import dev.logkv.engine.fs.Residency;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * The index, locator and data blocks of an open {@link Table}, and when they are loaded and
 * verified. Created on the table's first use, after its index has been verified. Thread-safe.
 */
final class TableContents {

    /** The index is loaded in chunks of this size; chunks already in the page cache are skipped. */
    private static final long PIECE_BYTES = 32 << 10;

    /**
     * The fences are checked for page cache residency once per this many searches. The check is a
     * large part of the cost of a get, and every get uses the fences, so they are rarely evicted.
     */
    private static final int FENCE_SEARCHES = 64;

    private final MemorySegment file;
    private final TableFooter footer;
    private final String name;
    private final @Nullable Residency residency;
    private final @Nullable BlockCompressor compressor;
    private final boolean fresh;
    private final BlockIndex index;
    private final Locator locator;
    private final Blocks blocks;
    private final LargeEntries largeEntries;
    private final ColdPages coldBlocks;

    /** The number of searches in the fences. Races may lose updates. */
    private int fenceSearches;

    /** Whether the index is verified. Racing threads may each verify it. */
    private boolean indexVerified;

    /** See {@link #verifying}. Created on first use; racing threads may each create it. */
    private volatile @Nullable TableContents verifying;

    TableContents(
            MemorySegment file,
            TableFooter footer,
            String name,
            @Nullable BlockCompressor compressor,
            @Nullable Residency residency,
            boolean fresh) {
        this(file, footer, new BlockIndex(file, footer, name), name, compressor, residency, fresh);
    }

    /**
     * Creates the contents with an index that has already been read.
     *
     * @param fresh whether this process has just written the table
     */
    TableContents(
            MemorySegment file,
            TableFooter footer,
            BlockIndex index,
            String name,
            @Nullable BlockCompressor compressor,
            @Nullable Residency residency,
            boolean fresh) {
        this.file = file;
        this.compressor = compressor;
        this.verifying = index.isVerifying() ? this : null;
        this.footer = footer;
        this.name = name;
        this.residency = residency;
        this.fresh = fresh;
        this.indexVerified = !fresh || isMemoryScarce();

        this.index = index;
        this.coldBlocks = new ColdPages(residency, name, file);
        this.locator =
                new Locator(
                        file,
                        footer,
                        index,
                        name,
                        index.isVerifying(),
                        this::isTrusted,
                        new ColdPages(residency, name, file));
        this.blocks =
                new Blocks(
                        file,
                        index,
                        name,
                        compressor,
                        footer.isPacked(),
                        index.isVerifying(),
                        this::isTrusted,
                        coldBlocks);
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
     * Returns these contents for readers that verify every part each time they use it.
     *
     * @throws LogKVException.Corruption if the index is corrupt
     */
    TableContents verifying() {
        TableContents known = verifying;
        if (known == null) {
            loadPieces(footer.indexOffset(), footer.indexBytes());
            BlockIndex checked = index.verifying(footer, name);
            known = new TableContents(file, footer, checked, name, compressor, residency, fresh);
            verifying = known;
        }
        return known;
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

    LargeEntries largeEntries() {
        return largeEntries;
    }

    /** Returns the only block that can contain a key, or -1 if the fences are inconclusive. */
    int blockByFences(int bucket, byte[] key) {
        verifyIndex();
        if (fenceSearches++ % FENCE_SEARCHES == 0) {
            loadPieces(index.fencesOffset(), index.fencesBytes());
        }
        return Math.max(0, index.blocksBeforeByFences(bucket, Keys.prefix(key))) - 1;
    }

    boolean isMemoryScarce() {
        return residency != null && residency.isScarce();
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
        load(footer.indexOffset(), footer.indexBytes());
        index.verifyAll(footer, name);
        indexVerified = true;
        return new ColdPages(residency, name, file);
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

    /** Loads and verifies a block, even if it was trusted while memory was not scarce. */
    void loadBlock(int block) {
        load(index.descriptorOffset(block), IndexLayout.DESCRIPTOR_BYTES);
        load(index.offset(block), index.storedBytes(block));
        blocks.verifyTrusted(block);
    }

    /** Like {@link #loadBlock}, for a line of the locator. */
    void loadLine(long line) {
        verifyIndex();
        load(locator.pageOffset(line), locator.pageBytes(line));
        locator.verifyTrusted(line);
    }

    /**
     * Verifies the index of a table that this process has just written, once memory is scarce. Must
     * be called before the index is used, because a corrupt fence would make a key appear absent.
     * It loads the index in chunks, for scans too, because a page fault would read ahead megabytes.
     *
     * @throws LogKVException.Corruption if the index is corrupt
     */
    void verifyIndex() {
        if (!indexVerified && isMemoryScarce()) {
            loadPieces(footer.indexOffset(), footer.indexBytes());
            BlockIndex.verify(file, footer, name);
            indexVerified = true;
        }
    }

    private void loadPieces(long offset, long bytes) {
        for (long done = 0; done < bytes; done += PIECE_BYTES) {
            load(offset + done, Math.min(PIECE_BYTES, bytes - done));
        }
    }

    private boolean load(long offset, long bytes) {
        return residency != null && bytes > 0 && residency.load(name, file, offset, bytes);
    }
}
