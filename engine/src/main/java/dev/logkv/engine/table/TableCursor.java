package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.ColdPages;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.Stretch;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the point operations of a table; it omits range tombstones. A view copied from
 * {@link #operation} stays readable after the cursor has moved on. Not thread-safe.
 *
 * <p>The index is searched only for the starting bound. The other bound is compared with each block
 * that the cursor reaches, so a short scan does not pay for a second search.
 */
public final class TableCursor implements EntryCursor, Stretch {

    /**
     * The number of blocks after a seek that a scan reads as a point lookup would. For later
     * blocks, the scan counts as long: it reads ahead, and caches only blocks that are read
     * repeatedly.
     */
    public static final int CACHED_BLOCKS = 3;

    private final TableContents contents;
    private final BlockIndex index;
    private final BlockCursor entries;
    private final boolean reversed;
    private final boolean defersValues;

    /** The block loader if this cursor is for a compaction, otherwise null. */
    private final @Nullable ColdPages cold;

    /** The inclusive lower key bound, or null if none applies to the remaining blocks. */
    private @Nullable BucketKey from;

    /** The exclusive upper key bound, or null if none applies to the remaining blocks. */
    private @Nullable BucketKey to;

    /** The first block left to visit. The last is {@link #lastBlock}, inclusive. */
    private int firstBlock;

    private int lastBlock;

    /**
     * Whether the cursor is in a block: {@link #firstBlock}, or {@link #lastBlock} if it is
     * reversed.
     */
    private boolean entered;

    private int blocksSinceSeek;

    /**
     * Creates a cursor over a key range. A null bound leaves that end of the range open.
     *
     * @param defersValues whether to return {@link DeferredValue}s in place of large values that
     *     are expensive to read, and to use the block cache
     * @param cold the block loader for a compaction, otherwise null
     */
    TableCursor(
            TableContents contents,
            @Nullable BucketKey from,
            @Nullable BucketKey to,
            boolean reversed,
            boolean defersValues,
            @Nullable ColdPages cold) {

        this.contents = contents;
        this.index = contents.index();
        this.entries = new BlockCursor();
        this.reversed = reversed;
        this.defersValues = defersValues;
        this.cold = cold;
        this.from = from;
        this.to = to;
        this.firstBlock = from == null || reversed ? 0 : Math.max(0, index.blocksBefore(from) - 1);
        this.lastBlock = (to == null || !reversed ? index.blocks() : index.blocksBefore(to)) - 1;
    }

    @Override
    public boolean next() {
        while (true) {
            if (entered) {
                if (reversed ? entries.previous() : entries.next()) {
                    return true;
                }
                leave();
            }
            if (!hasBlock()) {
                return false;
            }
            enter();
        }
    }

    @Override
    public Stretch stretch() {
        return this;
    }

    @Override
    public boolean step() {
        return reversed ? entries.previous() : entries.next();
    }

    /** Returns whether the next block is in the range, and records if the range ends in it. */
    private boolean hasBlock() {
        if (firstBlock > lastBlock) {
            return false;
        }
        if (reversed && from != null && index.isBefore(lastBlock, from)) {
            boolean isPassed =
                    lastBlock + 1 < index.blocks() && index.isBefore(lastBlock + 1, from);
            firstBlock = isPassed ? lastBlock + 1 : lastBlock;
        } else if (!reversed
                && to != null
                && (firstBlock == lastBlock || !index.isBefore(firstBlock + 1, to))) {
            lastBlock = index.isBefore(firstBlock, to) ? firstBlock : firstBlock - 1;
        }
        return firstBlock <= lastBlock;
    }

    /** Returns whether the cursor has already returned an operation of its current block. */
    public boolean isWithinBlock() {
        return entered && entries.hasMoved();
    }

    /**
     * Skips the rest of the current block. If entering a block has just failed, skips that whole
     * block.
     */
    public void leave() {
        entered = false;
        if (reversed) {
            lastBlock--;
            to = null;
        } else {
            firstBlock++;
            from = null;
        }
    }

    /**
     * Returns the inclusive upper bound of the current block's keys, given the table's upper bound.
     */
    public BucketKey lastPlaceOfBlock(BucketKey lastOfTable) {
        return index.lastPlace(block(), lastOfTable);
    }

    BlockIndex index() {
        return index;
    }

    int block() {
        return reversed ? lastBlock : firstBlock;
    }

    private void enter() {
        int block = block();
        EntryBlock hot = defersValues && cold == null ? contents.blocks().hot(block) : null;
        entries.enter(hot != null ? hot : read(block));
        if (reversed && to != null) {
            entries.endAt(to);
        }
        if (from != null && block == firstBlock) {
            entries.startAt(from);
        }
        if (!reversed && to != null && block == lastBlock) {
            entries.endAt(to);
        }
        entered = true;
    }

    private EntryBlock read(int block) {
        index.verifyEntry(block);
        boolean isLarge = defersValues && contents.largeEntries().contains(block);
        // If the stub costs the value's decompression, use that value, or it may be paid for twice.
        boolean makesStub =
                isLarge
                        && !contents.largeEntries().isCached(block)
                        && contents.blocks().decompressesAtOnce(block);
        EntryBlock read;
        if (cold != null) {
            read = contents.readForCompaction(block, cold);
        } else if (isLarge && !makesStub) {
            if (!contents.largeEntries().isCached(block)) {
                contents.loadForScan(block);
            }
            read = contents.largeEntries().stub(block);
        } else {
            boolean usesCache =
                    blocksSinceSeek < CACHED_BLOCKS || contents.blocks().isCachedIfHot(block);
            read = contents.readForScan(block, defersValues && usesCache);
            blocksSinceSeek++;
        }
        if (makesStub) {
            contents.largeEntries().remember(block, LargeEntries.Entry.firstOf(read));
        }
        return read;
    }

    /**
     * Moves to the next operation at or after a key or, if reversed, to the next one before it. If
     * the cursor has already passed the key, this is the same as {@link #next}.
     *
     * @return false if no operation is left
     */
    public boolean seek(BucketKey place) {
        if (reversed) {
            seekBackwards(place);
        } else {
            seekForwards(place);
        }
        return next();
    }

    private void seekForwards(BucketKey place) {
        if (firstBlock < lastBlock && index.isBefore(firstBlock + 1, place)) {
            firstBlock = index.blocksBefore(place, firstBlock + 2) - 1;
            from = place;
            entered = false;
            blocksSinceSeek = 0;
        } else if (entered) {
            entries.skipTo(place);
        } else if (from == null || from.compareTo(place) < 0) {
            from = place;
        }
    }

    private void seekBackwards(BucketKey place) {
        if (firstBlock <= lastBlock && !index.isBefore(lastBlock, place)) {
            lastBlock = index.blocksBefore(place) - 1;
            to = place;
            entered = false;
            blocksSinceSeek = 0;
        } else if (entered) {
            entries.skipBackTo(place);
        } else if (to == null || to.compareTo(place) > 0) {
            to = place;
        }
    }

    @Override
    public Operation operation() {
        return entries.operation();
    }

    @Override
    public long sequence() {
        return entries.sequence();
    }
}
