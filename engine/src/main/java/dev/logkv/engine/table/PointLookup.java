package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Touches;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Looks up single keys in an open {@link Table}. The table's hash index, the {@link Locator}, gives
 * a key's candidate <i>places</i>: entry addresses made of a block number and an offset. The first
 * place that contains the key has its newest version. The table's {@link TableContents} decide
 * whether each read is verified. An entry is read in the mapping if the table is uncompressed and
 * fits into memory; otherwise {@link BlockLookup} searches its block. Thread-safe.
 */
public final class PointLookup {

    /** Returned instead of a place if the locator has no more candidates for a key. */
    public static final long NOWHERE = Long.MIN_VALUE;

    /** Passed instead of the first place of a key if the locator has not been probed yet. */
    public static final long UNPROBED = Long.MIN_VALUE + 1;

    /**
     * Returned instead of a sequence number if an entry can only be read by reading its whole
     * block.
     */
    private static final long UNREAD = -1;

    /** The maximum absolute value of {@link #absences}. */
    private static final int ABSENCES_MAX = 64;

    private final TableContents contents;
    private final MemorySegment file;
    private final Locator locator;
    private final MappedBlocks blocks;
    private final BlockLookup byBlock;
    private final TableFooter footer;
    private final boolean mayBypassLocator;

    /** Misses minus hits among the recent calls of {@link #findLast}. Races may lose updates. */
    private int absences;

    /** Created on first use; racing threads may each create it. */
    private volatile @Nullable PointLookup verifying;

    /**
     * @param mayBypassLocator whether to fall back to the index where the locator is corrupt
     */
    PointLookup(TableContents contents, TableFooter footer, boolean mayBypassLocator) {
        this.contents = contents;
        this.locator = contents.locator();
        this.blocks = contents.mappedBlocks();
        this.file = locator.file();
        this.byBlock = new BlockLookup(contents);
        this.footer = footer;
        this.mayBypassLocator = mayBypassLocator;
    }

    /**
     * Like {@link Table#find}.
     *
     * @param first the result of {@link #firstPlace}, or {@link #UNPROBED}
     */
    public long find(
            long hash, long first, int bucket, byte[] key, long sequenceMax, Operation view) {
        try {
            long found = BlockLookup.OTHER_KEY;
            for (int passed = 0; found == BlockLookup.OTHER_KEY; passed++) {
                long place = passed == 0 && first != UNPROBED ? first : locator.probe(hash, passed);
                found =
                        place == NOWHERE
                                ? Table.ABSENT
                                : findAt(place, bucket, key, sequenceMax, view);
            }
            return found;
        } catch (IndexOutOfBoundsException outside) {
            throw locator.misled("points outside the data blocks");
        } catch (LogKVException.Corruption cause) {
            if (!mayBypassLocator) {
                throw cause;
            }
            return byBlock.findByIndex(bucket, key, sequenceMax, view);
        }
    }

    /**
     * Like {@link #find}, for the oldest table that a read searches, while memory is scarce.
     *
     * <p>If a key is absent, the locator saves a block read. If the key is present, the locator
     * costs an extra disk read: the oldest tables have the largest locators, whose pages are
     * evicted before they are needed again. The index is smaller and stays in memory. So while most
     * recent lookups have found their key, and the index identifies the key's block, this method
     * bypasses the locator and reads only that block.
     */
    public long findLast(long hash, int bucket, byte[] key, long sequenceMax, Operation view) {
        contents.verifyIndex();
        int block = absences > 0 ? -1 : contents.index().blockOf(new BucketKey(bucket, key));
        long found =
                block < 0
                        ? find(hash, UNPROBED, bucket, key, sequenceMax, view)
                        : byBlock.findFrom(block, bucket, key, sequenceMax, view);
        absences = Math.clamp(absences + (found < 0 ? 1L : -1L), -ABSENCES_MAX, ABSENCES_MAX);
        return Math.max(found, Table.ABSENT);
    }

    public boolean isMemoryScarce() {
        return contents.isMemoryScarce();
    }

    /** Adds the locator's cache line for a hash to a prefetch batch. */
    public void prefetchLocator(long hash, Touches batch) {
        locator.prefetch(hash, batch);
    }

    /** Returns the first place that may have a key, or {@link #NOWHERE}. */
    public long firstPlace(long hash) {
        return locator.probe(hash, 0);
    }

    /** Adds the entry at a place, if there is one, to a prefetch batch. */
    public void prefetchEntry(long place, Touches batch) {
        blocks.prefetch(place, batch);
    }

    TableContents contents() {
        return contents;
    }

    /** Returns a lookup of the same table that verifies checksums on every read. */
    PointLookup verifying() {
        PointLookup known = verifying;
        if (known == null) {
            known = new PointLookup(contents.verifying(), footer, mayBypassLocator);
            verifying = known;
        }
        return known;
    }

    /**
     * Like {@link BlockLookup#findFrom}, but first tries the entry at a place. The block is
     * searched only if that entry cannot be read directly, or is a version newer than {@code
     * sequenceMax}.
     */
    private long findAt(long place, int bucket, byte[] key, long sequenceMax, Operation view) {
        int block = LocatorLayout.block(place);
        long sequence = blocks.isUsable() ? read(block, LocatorLayout.offset(place), view) : UNREAD;
        if (sequence != UNREAD
                && (view.bucket() != bucket
                        || view.keyBytes() != key.length
                        || !Keys.equal(file, view.keyOffset(), key))) {
            return BlockLookup.OTHER_KEY;
        }
        return sequence != UNREAD && sequence <= sequenceMax
                ? sequence
                : byBlock.findFrom(block, bucket, key, sequenceMax, view);
    }

    /**
     * Positions a view at an entry in the mapping. The bytes of an average-sized entry are verified
     * before the actual length is decoded, so that the CPU fetches their cache lines in parallel.
     *
     * @return its sequence number, or {@link #UNREAD}
     */
    private long read(int block, int offset, Operation view) {
        long entry = blocks.offset(block) + offset;
        long likelyEnd = blocks.likelyEnd(entry);
        if (!blocks.confirms(block, entry, likelyEnd)) {
            return UNREAD;
        }
        long sequence = EntryLayout.read(file, entry, view);
        long end = view.end();
        if (end > footer.locatorOffset()) {
            throw locator.misled("points to an invalid entry in block " + block);
        }
        return end <= likelyEnd || blocks.confirms(block, likelyEnd, end) ? sequence : UNREAD;
    }
}
