package dev.logkv.engine.memtable;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SkippingCursor;
import dev.logkv.engine.base.entry.Stretch;
import org.jspecify.annotations.Nullable;

/**
 * Scans a key range of a memtable's B+tree. It returns one operation per key: the newest that the
 * reader sees, or, if the reader sees none, a newer operation that the caller must skip. Not
 * thread-safe.
 */
final class TreeCursor implements SkippingCursor, Stretch {

    private final EntryTable entries;
    private final VersionIndex versions;
    private final long firstSequence;
    private final int numberEnd;
    private final boolean reversed;
    private final int step;

    /** The bound at which the scan starts, or null if the range is open at that end. */
    private final byte @Nullable [] start;

    private final byte @Nullable [] stop;

    /** The nodes from the root to the current leaf. {@link #indexes} has the position in each. */
    private final KeyNode[] path;

    private final int[] indexes;
    private final int leafLevel;
    private final Operation operation = new Operation();

    private boolean isStarted;
    private boolean isEnded;

    /** The first index, in scan direction, that is past the range or past the current leaf. */
    private int leafStop;

    private int number;

    /** The number of entries in the last prefetch. {@link #batchLeft} of them are still unread. */
    private int batch = 1;

    private int batchLeft = 1;

    /**
     * Creates a cursor that is positioned before the first key of the range.
     *
     * @param numberEnd entries from this number on are too new for the reader
     */
    TreeCursor(
            KeyNode root,
            EntryTable entries,
            VersionIndex versions,
            long firstSequence,
            int numberEnd,
            KeyRange range) {
        this.entries = entries;
        this.versions = versions;
        this.firstSequence = firstSequence;
        this.numberEnd = numberEnd;
        this.reversed = range.reversed();
        this.step = reversed ? -1 : 1;
        this.start = reversed ? range.to() : range.from();
        this.stop = reversed ? range.from() : range.to();
        int levels = 1;
        for (KeyNode node = root; !node.isLeaf(); node = node.children()[0]) {
            levels++;
        }
        this.leafLevel = levels - 1;
        this.path = new KeyNode[levels];
        this.indexes = new int[levels];
        path[0] = root;
    }

    @Override
    public boolean next() {
        if (isEnded) {
            return false;
        }
        if (isStarted) {
            indexes[leafLevel] += step;
        } else {
            isStarted = true;
            descend(0, start);
        }
        return show();
    }

    @Override
    public Stretch stretch() {
        return this;
    }

    @Override
    public boolean step() {
        if ((leafStop - indexes[leafLevel]) * step <= 1) {
            return false;
        }
        indexes[leafLevel] += step;
        read();
        return true;
    }

    @Override
    public boolean skip(BucketKey bound, long upTo) {
        if (!isStarted && (!next() || !bound.isAheadOf(operation, reversed))) {
            return !isEnded;
        }
        boolean isInBucket = bound.bucket() == operation.bucket();
        int numberMax = Math.clamp(upTo - firstSequence, -1, Integer.MAX_VALUE);
        isEnded = !find(0, true, isInBucket ? bound.key() : null, numberMax);
        if (isEnded) {
            return false;
        }
        enterLeaf();
        batch = 1;
        batchLeft = 1;
        return show();
    }

    /**
     * Moves to {@code bound} within the subtree at {@code path[fromLevel]}, or to the subtree's
     * first key in scan direction if the bound is null.
     */
    private void descend(int fromLevel, byte @Nullable [] bound) {
        for (int level = fromLevel; level <= leafLevel; level++) {
            KeyNode node = path[level];
            indexes[level] = bound == null ? firstIndex(node) : indexOf(bound, node);
            if (level < leafLevel) {
                path[level + 1] = node.children()[indexes[level]];
            }
        }
        enterLeaf();
    }

    /**
     * Advances within the subtree at {@code path[level]} to the first key whose entry number
     * exceeds {@code numberMax}, or to {@code bound} if the bound comes first. The position may end
     * up just outside its leaf.
     *
     * @param isCurrent whether the subtree contains the current position, where the search starts
     * @param bound the key at which to stop, or null if that key is beyond the subtree
     * @return false if the subtree has no such position
     */
    private boolean find(int level, boolean isCurrent, byte @Nullable [] bound, int numberMax) {
        KeyNode node = path[level];
        int first = isCurrent ? indexes[level] : firstIndex(node);
        int last = bound == null ? endIndex(node) : indexOf(bound, node);
        for (int i = first; node.newest > numberMax && i != last; i += step) {
            boolean isNewer =
                    (node.isLeaf() ? node.number(i) : node.children()[i].newest) > numberMax;
            if (isNewer && enter(level, i, isCurrent && i == first, null, numberMax)) {
                return true;
            }
        }
        return bound != null && enter(level, last, isCurrent && last == first, bound, numberMax);
    }

    private boolean enter(
            int level, int index, boolean isCurrent, byte @Nullable [] bound, int numberMax) {
        indexes[level] = index;
        if (level == leafLevel) {
            return true;
        }
        path[level + 1] = path[level].children()[index];
        return find(level + 1, isCurrent, bound, numberMax);
    }

    /**
     * Returns the index of a bound in a node. In an inner node, that is the child that contains the
     * bound. In a leaf, it is the first key that a scan starting at the bound would return.
     */
    private int indexOf(byte[] bound, KeyNode node) {
        return node.isLeaf()
                ? node.countBefore(bound, entries) - (reversed ? 1 : 0)
                : node.childFor(bound, entries);
    }

    private int firstIndex(KeyNode node) {
        return reversed ? node.size() - 1 : 0;
    }

    private int endIndex(KeyNode node) {
        return reversed ? -1 : node.size();
    }

    private void enterLeaf() {
        KeyNode leaf = path[leafLevel];
        leafStop = stop == null ? endIndex(leaf) : indexOf(stop, leaf);
    }

    /**
     * Reads the entry at the current position, moving on to the next leaf if the current leaf is
     * exhausted. Returns false at the end of the range.
     */
    private boolean show() {
        while ((leafStop - indexes[leafLevel]) * step <= 0) {
            if (leafStop != endIndex(path[leafLevel]) || !nextLeaf()) {
                isEnded = true;
                return false;
            }
        }
        read();
        return true;
    }

    private void read() {
        KeyNode leaf = path[leafLevel];
        int index = indexes[leafLevel];
        if (batchLeft-- == 0) {
            readAhead(leaf, index);
        }
        number = leaf.number(index);
        if (number >= numberEnd) {
            int visible = versions.newestBefore(numberEnd, number, entries);
            number = visible < 0 ? number : visible;
        }
        entries.readWithValue(number, operation);
    }

    private boolean nextLeaf() {
        for (int level = leafLevel - 1; level >= 0; level--) {
            indexes[level] += step;
            if (indexes[level] != endIndex(path[level])) {
                path[level + 1] = path[level].children()[indexes[level]];
                descend(level + 1, null);
                return true;
            }
        }
        return false;
    }

    /**
     * Prefetches the next entries of a leaf into the CPU cache. The batches start short and double,
     * because many cursors are closed after a few entries.
     */
    private void readAhead(KeyNode leaf, int index) {
        batch = Math.min(2 * batch, EntryTable.BATCH);
        int count = Math.min(batch, (leafStop - index) * step);
        int from = reversed ? index - count + 1 : index;
        entries.touch(leaf.slots, from, from + count);
        batchLeft = count - 1;
    }

    @Override
    public Operation operation() {
        return operation;
    }

    @Override
    public long sequence() {
        return firstSequence + number;
    }
}
