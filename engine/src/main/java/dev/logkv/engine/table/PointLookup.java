package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Touches;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import org.jspecify.annotations.Nullable;

/**
 * Looks up single keys in an open {@link Table}. The table's hash index, the {@link Locator}, gives
 * a key's candidate <i>places</i>. The first place that contains the key has its newest version. In
 * version 4, a place is one {@linkplain Pieces piece}. {@link BlockLookup} searches its block
 * instead in the other versions, and while memory is scarce. Thread-safe.
 */
public final class PointLookup {

    /** Returned instead of a place if the locator has no more candidates for a key. */
    public static final long NOWHERE = Long.MIN_VALUE;

    /** Passed instead of the first place of a key if the locator has not been probed yet. */
    public static final long UNPROBED = Long.MIN_VALUE + 1;

    /** The maximum absolute value of {@link #absences}. */
    private static final int ABSENCES_MAX = 64;

    private final TableContents contents;
    private final Locator locator;
    private final @Nullable Pieces pieces;
    private final BlockLookup byBlock;
    private final boolean mayBypassLocator;

    /** Misses minus hits among the recent calls of {@link #findLast}. Races may lose updates. */
    private int absences;

    /**
     * @param mayBypassLocator whether to fall back to the index where the locator is corrupt
     */
    PointLookup(TableContents contents, boolean mayBypassLocator) {
        this.contents = contents;
        this.locator = contents.locator();
        this.pieces = contents.pieces();
        this.byBlock = new BlockLookup(contents);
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

    /** Adds the piece at a place, if there is one, to a prefetch batch. */
    public void prefetchEntry(long place, Touches batch) {
        if (pieces != null) {
            pieces.prefetch(place, batch);
        }
    }

    TableContents contents() {
        return contents;
    }

    /** Like {@link BlockLookup#findFrom}, for the piece or block at a place. */
    private long findAt(long place, int bucket, byte[] key, long sequenceMax, Operation view) {
        long found =
                pieces == null || contents.isMemoryScarce()
                        ? Pieces.BY_BLOCK
                        : pieces.search(place, bucket, key, sequenceMax, view);
        return found != Pieces.BY_BLOCK
                ? found
                : byBlock.findFrom(locator.blockOf(place), bucket, key, sequenceMax, view);
    }
}
