package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;

/**
 * Searches data blocks for a key, when a {@link PointLookup} cannot read just one piece. Works in
 * tables of all versions. Thread-safe.
 */
final class BlockLookup {
    /**
     * Returned instead of a sequence number if the searched block or entry does not contain the
     * key.
     */
    static final long OTHER_KEY = -2;

    private final TableContents contents;
    private final BlockIndex index;

    BlockLookup(TableContents contents) {
        this.contents = contents;
        this.index = contents.index();
    }

    /** Like {@link Table#find}, without the locator. */
    long findByIndex(int bucket, byte[] key, long sequenceMax, Operation view) {
        int block = index.blocksBefore(new BucketKey(bucket, key)) - 1;
        long found = block < 0 ? OTHER_KEY : search(block, bucket, key, sequenceMax, view);
        return found >= 0 ? found : findAfter(block, bucket, key, sequenceMax, view);
    }

    /**
     * Like {@link Table#find}, given that no earlier block has the key. Returns {@link #OTHER_KEY}
     * if this one does not have it either.
     */
    long findFrom(int block, int bucket, byte[] key, long sequenceMax, Operation view) {
        long found = search(block, bucket, key, sequenceMax, view);
        return found == Table.ABSENT ? findAfter(block, bucket, key, sequenceMax, view) : found;
    }

    /** Like {@link Table#find}, but searches only the blocks after block {@code passed}. */
    private long findAfter(int passed, int bucket, byte[] key, long sequenceMax, Operation view) {
        // With many snapshots, a key's versions can span many blocks. Use an exponential search to
        // skip the blocks whose versions are newer than sequenceMax.
        int first = passed;
        int step = 1;
        while (step > 0) {
            boolean isTooNew = startsTooNew(first + step, bucket, key, sequenceMax);
            first += isTooNew ? step : 0;
            step = isTooNew ? 2 * step : step / 2;
        }
        long found = Table.ABSENT;
        for (int block = Math.max(first, passed + 1);
                found == Table.ABSENT && startsWith(block, bucket, key);
                block++) {
            found = search(block, bucket, key, sequenceMax, view);
        }
        return Math.max(found, Table.ABSENT);
    }

    /**
     * Returns whether a block may start with a key. Reads only the index, so that a corrupt block
     * does not fail a lookup that does not need it.
     */
    private boolean startsWith(int block, int bucket, byte[] key) {
        return block < index.blocks() && index.isSeparator(block, bucket, key);
    }

    /**
     * Returns whether a block starts with a version of a key that is newer than {@code
     * sequenceMax}.
     */
    private boolean startsTooNew(int block, int bucket, byte[] key, long sequenceMax) {
        try {
            return startsWith(block, bucket, key)
                    && search(block, bucket, key, Long.MAX_VALUE, new Operation()) > sequenceMax;
        } catch (LogKVException.Corruption ignored) {
            return false; // the search throws if it needs this block
        }
    }

    /**
     * Searches one block for the newest visible version of a key, and positions the view at it.
     *
     * @return its sequence number, {@link Table#ABSENT} if the versions in this block are all newer
     *     than {@code sequenceMax}, or {@link #OTHER_KEY} if there are none
     */
    long search(int block, int bucket, byte[] key, long sequenceMax, Operation view) {

        index.verifyEntry(block);
        LargeEntries large = contents.largeEntries();
        if (!large.contains(block)) {
            return searchStored(block, bucket, key, sequenceMax, view);
        }
        if (large.excludes(block, bucket, key)) {
            return OTHER_KEY;
        }
        long found = searchStored(block, bucket, key, sequenceMax, view);
        if (found == OTHER_KEY) {
            // Cache the block's only key, so that later misses need not read this large block.
            large.stub(block);
        }
        return found;
    }

    private long searchStored(int block, int bucket, byte[] key, long sequenceMax, Operation view) {
        if (contents.blocks().isPacked(block)) {
            return contents.blocks().search(block, bucket, key, sequenceMax, view);
        }
        BucketKey wanted = new BucketKey(bucket, key);
        EntryBlock hot = contents.blocks().hot(block);
        BlockCursor entries =
                new BlockCursor().enter(hot != null ? hot : contents.blocks().readCached(block));
        entries.startAt(wanted);
        long result = OTHER_KEY;
        while (entries.next() && wanted.compareTo(entries.operation()) == 0) {
            long sequence = entries.sequence();
            if (sequence <= sequenceMax) {
                view.copyFrom(entries.operation());
                return sequence;
            }
            result = Table.ABSENT;
        }
        return result;
    }
}
