package dev.logkv.server.rank;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A key range of a sorted set's score index, and the number of keys in it. The range extends from
 * the leaf's start key up to the next leaf's start key. It is also a node of the treap (a
 * randomized binary search tree) that orders the leaves of a {@link RankTree}. The static methods
 * take the root of a subtree, which is null if that is empty. Not thread-safe.
 */
final class Leaf {
    /** The estimated heap size without the bytes of the start key. */
    private static final int OVERHEAD_BYTES = 80;

    final byte[] start;

    /**
     * The score in the start key. This copy decides most comparisons without the CPU cache miss of
     * reading the array.
     */
    private final long score;

    private final int priority = ThreadLocalRandom.current().nextInt();

    long count;

    /** The sum of the counts in the left subtree. */
    long leftCount;

    @Nullable Leaf left;
    @Nullable Leaf right;

    /** A cached copy of the leaf's keys, or null. */
    @Nullable KeyList keys;

    Leaf(byte[] start, long count) {
        this.start = start;
        this.count = count;
        score = KeyList.scoreOf(start, 0);
    }

    long heapBytes() {
        return (long) OVERHEAD_BYTES + start.length;
    }

    boolean startsAfter(byte[] key) {
        long other = KeyList.scoreOf(key, 0);
        return score == other ? Arrays.compareUnsigned(start, key) > 0 : score > other;
    }

    /**
     * Adds to the count of the leaf that contains a key, and returns that leaf. Returns null if all
     * leaves start after the key.
     */
    static @Nullable Leaf count(@Nullable Leaf root, byte[] key, long change) {
        if (root == null) {
            return null;
        }
        boolean goesLeft = root.startsAfter(key);
        Leaf found = count(goesLeft ? root.left : root.right, key, change);
        if (goesLeft && found != null) {
            root.leftCount += change;
        } else if (!goesLeft && found == null) {
            root.count += change;
            return root;
        }
        return found;
    }

    /** Adds a leaf without children, and returns the new root. */
    static Leaf insert(@Nullable Leaf root, Leaf leaf) {
        if (root == null) {
            return leaf;
        }
        if (root.startsAfter(leaf.start)) {
            root.leftCount += leaf.count;
            root.left = insert(root.left, leaf);
            return root.left.priority > root.priority ? root.raiseLeft() : root;
        }
        root.right = insert(root.right, leaf);
        return root.right.priority > root.priority ? root.raiseRight() : root;
    }

    /** Removes a leaf whose count is 0, and returns the new root. */
    static @Nullable Leaf remove(@Nullable Leaf subtree, Leaf leaf) {
        Leaf root = Objects.requireNonNull(subtree);
        if (root.equals(leaf)) {
            if (root.left == null || root.right == null) {
                return root.left == null ? root.right : root.left;
            }
            root = root.left.priority > root.right.priority ? root.raiseLeft() : root.raiseRight();
        }
        if (root.startsAfter(leaf.start)) {
            root.left = remove(root.left, leaf);
        } else {
            root.right = remove(root.right, leaf);
        }
        return root;
    }

    /** Appends the leaves to a list, in key order. */
    static void collect(@Nullable Leaf root, List<Leaf> leaves) {
        if (root != null) {
            collect(root.left, leaves);
            leaves.add(root);
            collect(root.right, leaves);
        }
    }

    private Leaf raiseLeft() {
        Leaf raised = Objects.requireNonNull(left);
        left = raised.right;
        leftCount -= raised.leftCount + raised.count;
        raised.right = this;
        return raised;
    }

    private Leaf raiseRight() {
        Leaf raised = Objects.requireNonNull(right);
        right = raised.left;
        raised.leftCount += leftCount + count;
        raised.left = this;
        return raised;
    }
}
