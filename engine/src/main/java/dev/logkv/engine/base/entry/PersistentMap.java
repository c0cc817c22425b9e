package dev.logkv.engine.base.entry;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map: an AVL tree in which an update copies one path and shares the rest. A
 * reader keeps a consistent view by keeping the map.
 */
public final class PersistentMap<V> {

    /** An entry, and the root of a subtree. */
    public static final class Node<V> {

        private final BucketKey key;

        /** The key's bucket and prefix, cached so that most comparisons read no other object. */
        private final int bucket;

        private final long prefix;
        private final V value;
        private final @Nullable Node<V> left;
        private final @Nullable Node<V> right;

        /**
         * The heights of the subtrees, cached so that rebalancing reads no node outside the updated
         * path.
         */
        private final byte leftHeight;

        private final byte rightHeight;

        /** Creates a leaf. */
        private Node(BucketKey key, V value) {
            this.key = key;
            this.bucket = key.bucket();
            this.prefix = Keys.prefix(key.key());
            this.value = value;
            this.left = null;
            this.right = null;
            this.leftHeight = 0;
            this.rightHeight = 0;
        }

        /** Copies an entry with new children. */
        private Node(
                Node<V> entry,
                @Nullable Node<V> left,
                int leftHeight,
                @Nullable Node<V> right,
                int rightHeight) {
            this.key = entry.key;
            this.bucket = entry.bucket;
            this.prefix = entry.prefix;
            this.value = entry.value;
            this.left = left;
            this.right = right;
            this.leftHeight = (byte) leftHeight;
            this.rightHeight = (byte) rightHeight;
        }

        public BucketKey key() {
            return key;
        }

        public V value() {
            return value;
        }

        private Node<V> withLeft(@Nullable Node<V> child) {
            return new Node<>(this, child, height(child), right, rightHeight);
        }

        private Node<V> withRight(@Nullable Node<V> child) {
            return new Node<>(this, left, leftHeight, child, height(child));
        }

        private Node<V> withEntry(Node<V> entry) {
            return new Node<>(entry, left, leftHeight, right, rightHeight);
        }

        private int compareTo(BucketKey other, long otherPrefix) {
            return bucket == other.bucket() && prefix != otherPrefix
                    ? Long.compareUnsigned(prefix, otherPrefix)
                    : key.compareTo(other);
        }

        private Node<V> balanced() {
            if (left != null && leftHeight > rightHeight + 1) {
                return (left.rightHeight > left.leftHeight ? withLeft(left.rotatedLeft()) : this)
                        .rotatedRight();
            }
            if (right != null && rightHeight > leftHeight + 1) {
                return (right.leftHeight > right.rightHeight
                                ? withRight(right.rotatedRight())
                                : this)
                        .rotatedLeft();
            }
            return this;
        }

        private Node<V> rotatedLeft() {
            Node<V> top = Objects.requireNonNull(right);
            return top.withLeft(withRight(top.left));
        }

        private Node<V> rotatedRight() {
            Node<V> top = Objects.requireNonNull(left);
            return top.withRight(withLeft(top.right));
        }
    }

    private final @Nullable Node<V> root;

    /** Creates an empty map. */
    public PersistentMap() {
        this(null);
    }

    private PersistentMap(@Nullable Node<V> root) {
        this.root = root;
    }

    public boolean isEmpty() {
        return root == null;
    }

    public @Nullable V get(BucketKey key) {
        Node<V> found = floor(key, true);
        return found != null && found.key.equals(key) ? found.value : null;
    }

    /** Returns the last entry before a key, or at it if {@code inclusive}. */
    public @Nullable Node<V> floor(BucketKey key, boolean inclusive) {
        return nearest(key, inclusive, -1);
    }

    /** Returns the first entry after a key, or at it if {@code inclusive}. */
    public @Nullable Node<V> ceiling(BucketKey key, boolean inclusive) {
        return nearest(key, inclusive, 1);
    }

    private @Nullable Node<V> nearest(BucketKey key, boolean inclusive, int side) {
        long prefix = Keys.prefix(key.key());
        Node<V> nearest = null;
        Node<V> node = root;
        while (node != null) {
            int order = side * Integer.signum(node.compareTo(key, prefix));
            if (order == 0 && inclusive) {
                return node;
            }
            if (order > 0) {
                nearest = node;
            }
            node = (order > 0) == (side > 0) ? node.left : node.right;
        }
        return nearest;
    }

    /** Returns all entries in key order. */
    public List<Node<V>> entries() {
        List<Node<V>> entries = new ArrayList<>();
        collect(root, entries);
        return entries;
    }

    public PersistentMap<V> with(BucketKey key, V value) {
        return new PersistentMap<>(put(root, new Node<>(key, value)));
    }

    public PersistentMap<V> without(BucketKey key) {
        return new PersistentMap<>(remove(root, key));
    }

    private static <V> void collect(@Nullable Node<V> node, List<Node<V>> entries) {
        if (node != null) {
            collect(node.left, entries);
            entries.add(node);
            collect(node.right, entries);
        }
    }

    private static <V> Node<V> put(@Nullable Node<V> node, Node<V> leaf) {
        if (node == null) {
            return leaf;
        }
        int order = node.compareTo(leaf.key, leaf.prefix);
        if (order == 0) {
            return node.withEntry(leaf);
        }
        return order > 0
                ? node.withLeft(put(node.left, leaf)).balanced()
                : node.withRight(put(node.right, leaf)).balanced();
    }

    private static <V> @Nullable Node<V> remove(@Nullable Node<V> node, BucketKey key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.key);
        if (order != 0) {
            return order < 0
                    ? node.withLeft(remove(node.left, key)).balanced()
                    : node.withRight(remove(node.right, key)).balanced();
        }
        Node<V> next = node.right;
        if (next == null) {
            return node.left;
        }
        while (next.left != null) {
            next = next.left;
        }
        return node.withEntry(next).withRight(remove(node.right, next.key)).balanced();
    }

    private static int height(@Nullable Node<?> node) {
        return node == null ? 0 : 1 + Math.max(node.leftHeight, node.rightHeight);
    }
}
