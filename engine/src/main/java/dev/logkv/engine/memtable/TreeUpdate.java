package dev.logkv.engine.memtable;

import dev.logkv.engine.base.entry.Operation;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sorts a batch of entries into a memtable's copy-on-write B+tree of {@link KeyNode}s. It copies
 * each affected node once and leaves the old tree intact for its readers.
 */
final class TreeUpdate {

    /** The fence (exclusive upper bound) of the last node of each level, which is unbounded. */
    private static final int NO_FENCE = -1;

    /**
     * How many entries are copied from native memory at a time. A first scan runs before the JIT
     * has optimized this code, when each separate access is slow.
     */
    private static final int COPIED_ENTRIES = 64;

    private final EntryTable entries;

    /** The entry numbers to insert, in key order: one per key, and all newer than the tree's. */
    private final int[] batch;

    private final int batchSize;

    /**
     * The index in {@link #batch} of the next entry to insert. {@link #key} is that entry's key.
     */
    private int next;

    private byte[] key = {};

    private long addedBytes;

    /**
     * Prepares an update: keeps the newest entry of each key, and sorts the entries by key.
     *
     * @param numbers the entry numbers to insert, ascending; the array is overwritten
     */
    TreeUpdate(EntryTable entries, int[] numbers) {
        this.entries = entries;
        this.batch = numbers;
        this.batchSize = keepNewest(numbers);
        EntrySorter.sort(entries, numbers, batchSize);
    }

    /** Moves the newest entry of each key to the front, and returns how many there are. */
    private int keepNewest(int[] numbers) {
        int first = numbers[0];
        BitSet replaced = new BitSet();
        long[] copy = new long[Math.min(COPIED_ENTRIES, numbers.length)];
        for (int from = 0; from < numbers.length; ) {
            from = markReplaced(numbers, from, copy, replaced);
        }
        if (replaced.isEmpty()) {
            return numbers.length;
        }
        int size = 0;
        for (int number : numbers) {
            if (!replaced.get(number - first)) {
                numbers[size++] = number;
            }
        }
        return size;
    }

    /**
     * Marks the previous versions of some entries as replaced. Starts at {@code numbers[from]}, and
     * handles the entries that one bulk read into {@code copy} covers.
     *
     * @return the index in {@code numbers} at which to continue
     */
    private int markReplaced(int[] numbers, int from, long[] copy, BitSet replaced) {
        int start = numbers[from];
        entries.copy(start, copy, Math.min(copy.length, numbers[numbers.length - 1] - start + 1));
        int index = from;
        for (; index < numbers.length && numbers[index] - start < copy.length; index++) {
            int older = (int) MemtableLayout.previousLinkOf(copy[numbers[index] - start]) - 1;
            if (older >= numbers[0]) {
                replaced.set(older - numbers[0]);
            }
        }
        return index;
    }

    /** Returns the root of the updated tree. */
    KeyNode applyTo(@Nullable KeyNode root) {
        KeyNode[] level;
        if (root == null) {
            level = build(batch, batchSize, null);
        } else {
            loadKey();
            level = insert(root, NO_FENCE);
        }
        while (level.length > 1) {
            level = parentsOf(level);
        }
        return level[0];
    }

    /** Returns by how many bytes the tree has grown. */
    long addedBytes() {
        return addedBytes;
    }

    /**
     * Inserts the batch's next entry into a subtree, and all further entries that belong there.
     *
     * @param fence the number of an entry with the first key after the subtree, or {@link
     *     #NO_FENCE}
     * @return the nodes that replace {@code node}
     */
    private KeyNode[] insert(KeyNode node, int fence) {
        addedBytes -= node.bytes();
        return node.isLeaf() ? insertIntoLeaf(node, fence) : insertIntoChildren(node, fence);
    }

    private KeyNode[] insertIntoLeaf(KeyNode leaf, int fence) {
        long[] slots = {};
        int size = 0;
        int copied = 0;
        boolean keepsPrefix = true;
        int newest = 0;
        do {
            int found = leaf.search(key, entries);
            int index = found < 0 ? ~found : found;
            int needed = size + leaf.size() - copied + (found < 0 ? 1 : 0);
            if (needed > slots.length) {
                slots = Arrays.copyOf(slots, Math.max(needed, 2 * slots.length));
            }
            System.arraycopy(leaf.slots, copied, slots, size, index - copied);
            size += index - copied;
            copied = found < 0 ? index : index + 1;
            int number = batch[next++];
            keepsPrefix = keepsPrefix && (found >= 0 || leaf.sharesPrefix(key));
            slots[size++] = keepsPrefix ? leaf.slotFor(key, number) : number;
            newest = Math.max(newest, number);
            loadKey();
        } while (isNextBefore(fence));
        System.arraycopy(leaf.slots, copied, slots, size, leaf.size() - copied);
        size += leaf.size() - copied;
        long[] all = size == slots.length ? slots : Arrays.copyOf(slots, size);
        return keepsPrefix && size <= KeyNode.SLOTS_MAX
                ? counted(leaf.withSlots(all, newest))
                : build(size, i -> (int) all[i], null);
    }

    private KeyNode[] insertIntoChildren(KeyNode node, int fence) {
        KeyNode[] children = node.children().clone();
        int newest = 0;
        int addedKeys = 0;
        do {
            int index = node.childFor(key, entries);
            int childFence = index + 1 < node.size() ? node.number(index + 1) : fence;
            KeyNode[] replacement = insert(node.children()[index], childFence);
            children = replace(children, index + children.length - node.size(), replacement);
            newest = Math.max(newest, replacement[0].newest);
            addedKeys += replacement[0].keys - node.children()[index].keys;
        } while (isNextBefore(fence));
        return children.length == node.size()
                ? counted(node.withChildren(children, newest, addedKeys))
                : parentsOf(children);
    }

    private static KeyNode[] replace(KeyNode[] nodes, int index, KeyNode[] replacement) {
        KeyNode[] result = nodes;
        if (replacement.length > 1) {
            result = Arrays.copyOf(nodes, nodes.length + replacement.length - 1);
            System.arraycopy(
                    nodes, index + 1, result, index + replacement.length, nodes.length - index - 1);
        }
        System.arraycopy(replacement, 0, result, index, replacement.length);
        return result;
    }

    private KeyNode[] parentsOf(KeyNode[] children) {
        return build(children.length, i -> children[i].number(0), children);
    }

    /** Divides entries evenly among as few nodes as possible. */
    private KeyNode[] build(int count, IntUnaryOperator numberAt, KeyNode @Nullable [] children) {
        int[] numbers = new int[count];
        Arrays.setAll(numbers, numberAt);
        return build(numbers, count, children);
    }

    private KeyNode[] build(int[] numbers, int count, KeyNode @Nullable [] children) {
        KeyNode[] nodes = new KeyNode[Math.ceilDiv(count, KeyNode.SLOTS_MAX)];
        int from = 0;
        for (int i = 0; i < nodes.length; i++) {
            int to = (int) ((i + 1L) * count / nodes.length);
            KeyNode[] part = children == null ? null : Arrays.copyOfRange(children, from, to);
            nodes[i] = KeyNode.of(numbers, from, to, part);
            from = to;
        }
        return counted(nodes);
    }

    private KeyNode[] counted(KeyNode... nodes) {
        for (KeyNode node : nodes) {
            addedBytes += node.bytes();
        }
        return nodes;
    }

    private void loadKey() {
        if (next < batchSize) {
            if (next % EntryTable.BATCH == 0 && batchSize > EntryTable.BATCH) {
                entries.touch(batch, next, Math.min(next + EntryTable.BATCH, batchSize));
            }
            Operation operation = entries.peek(batch[next]);
            key = operation.copyOfKey();
        }
    }

    private boolean isNextBefore(int fence) {
        if (next == batchSize || fence == NO_FENCE) {
            return next < batchSize;
        }
        Operation end = entries.peek(fence);
        return end.compareKeyTo(key) > 0;
    }
}
