package dev.logkv.server.rank;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Leaf leaves} of one score index. Thread-safe: only its lane changes the counts,
 * but other threads read them, and may {@linkplain #shrink shrink} or {@linkplain #drop drop} the
 * tree between any two calls. Each change allocates before it modifies anything, so an exhausted
 * heap leaves the counts exact.
 */
final class RankTree {
    /** The number of keys in a new leaf, unless the tree had to shrink. */
    static final int LEAF_KEYS_MIN = 64;

    /** The estimated heap size without the leaves, including its entries in two maps. */
    private static final int OVERHEAD_BYTES = 192;

    /** A larger leaf gets no {@link KeyList}, which every write would search. */
    private static final int LISTED_KEYS_MAX = 512;

    private final RankCache cache;
    private final Consumer<RankTree> onDrop;

    /** Null until the tree has {@linkplain #begin begun}, and after it was dropped. */
    private @Nullable Leaf root;

    private long size;
    private long version;
    private long leaves;

    /** Whether a further query has used it since it was begun, or last asked to shrink. */
    private boolean isReused;

    private volatile long leafKeys = LEAF_KEYS_MIN;
    private volatile boolean isDropped;

    /**
     * The store's sequence number before the last replicated commit that did not know this tree. A
     * follower can begin the tree only in a snapshot with a higher number. Confined to the lane.
     */
    long unseenSequence;

    RankTree(RankCache cache, Consumer<RankTree> onDrop) {
        this.cache = cache;
        this.onDrop = onDrop;
        synchronized (cache) {
            cache.add(this, OVERHEAD_BYTES);
        }
    }

    /** Starts a query. The first makes the whole set a single leaf. */
    void begin(long setSize, long currentVersion) {
        synchronized (cache) {
            if (root == null && !isDropped) {
                size = setSize;
                version = currentVersion;
                insert(new Leaf(Span.START, setSize));
            } else {
                isReused = true;
            }
            assert isDropped || size == setSize : "a rank tree has missed a change";
            if (size != setSize) {
                drop();
            }
            cache.trim();
        }
    }

    long leafKeys() {
        return leafKeys;
    }

    /** Returns whether about half of the set or more is in small leaves. */
    boolean isMostlyBuilt() {
        synchronized (cache) {
            return 2 * leaves * leafKeys > size;
        }
    }

    boolean isDropped() {
        return isDropped;
    }

    /** Returns whether the lane has changed or begun the tree after a version. */
    boolean isNewerThan(long other) {
        return version > other;
    }

    /**
     * Returns the leaf of a target, or the answer if that leaf has a key list. Returns null if the
     * tree has no leaves, or is newer than a version.
     */
    @Nullable Span find(Target target, long versionMax) {
        synchronized (cache) {
            return root == null || isNewerThan(versionMax) ? null : find(target);
        }
    }

    /** Counts a key that enters the index (1) or leaves it (-1). */
    void count(byte[] key, int change, long newVersion) {
        synchronized (cache) {
            Leaf leaf = Leaf.count(root, key, change);
            if (leaf == null) {
                return;
            }
            version = newVersion;
            size += change;
            if (leaf.keys != null && !leaf.keys.change(key, change)) {
                cache.removeList(leaf);
            }
            if (size == 0) {
                drop();
            } else if (leaf.count == 0 && leaf.startsAfter(Span.START)) {
                remove(leaf);
            }
        }
    }

    /**
     * Starts a new leaf at a key whose rank is known, and which lies between two keys of a leaf.
     */
    void divide(byte[] start, long rank) {
        synchronized (cache) {
            if (root != null) {
                Span old = find(new Target(start, 0));
                var upper = new Leaf(start, old.rank() + old.count() - rank);
                var _ = Leaf.count(root, start, -upper.count);
                insert(upper);
                cache.trim();
            }
        }
    }

    /** Returns whether the caller should read the keys of a leaf, and {@link #attach} them. */
    boolean wantsList(Span leaf) {
        synchronized (cache) {
            return leaf.count() <= LISTED_KEYS_MAX && cache.admitsList();
        }
    }

    /** Gives a leaf a key list, unless the leaf has been merged with another meanwhile. */
    void attach(List<byte[]> keys) {
        KeyList list = KeyList.of(keys);
        synchronized (cache) {
            Leaf leaf = Leaf.count(root, keys.getFirst(), 0);
            if (list != null && leaf != null && leaf.count == keys.size()) {
                cache.addList(leaf, list);
            }
        }
    }

    /**
     * Frees memory by doubling the size of the leaves. A tree that would then have fewer leaves
     * than keys in a leaf is dropped instead. One that is in use is spared once. The caller holds
     * the cache's monitor.
     */
    void shrink() {
        if (isReused) {
            isReused = false;
            return;
        }
        long doubled = 2 * leafKeys;
        if (size / doubled < doubled) {
            drop();
            return;
        }
        leafKeys = doubled;
        var all = new ArrayList<Leaf>();
        Leaf.collect(root, all);
        Leaf kept = all.getFirst();
        for (Leaf leaf : all.subList(1, all.size())) {
            if (kept.count + leaf.count > doubled) {
                kept = leaf;
            } else {
                cache.removeList(kept);
                var _ = Leaf.count(root, kept.start, leaf.count);
                var _ = Leaf.count(root, leaf.start, -leaf.count);
                remove(leaf);
            }
        }
    }

    void drop() {
        synchronized (cache) {
            if (!isDropped) {
                isDropped = true;
                releaseAll(root);
                root = null;
                cache.remove(this, OVERHEAD_BYTES);
            }
        }
        onDrop.accept(this);
    }

    /** A rank beyond the end stands for the last one: the set may shrink while a query waits. */
    private Span find(Target target) {
        byte[] key = target.key();
        long wanted = Math.min(target.rank(), size - 1);
        Leaf found = null;
        byte[] end = null;
        long passed = 0;
        for (Leaf node = root; node != null; ) {
            if (key == null ? passed + node.leftCount > wanted : node.startsAfter(key)) {
                end = node.start;
                node = node.left;
            } else {
                found = node;
                passed += node.leftCount + node.count;
                node = node.right;
            }
        }
        Leaf leaf = Objects.requireNonNull(found);
        long rank = passed - leaf.count;
        if (leaf.keys == null) {
            return new Span(leaf.start, end, rank, leaf.count, leaf.count > 2 * leafKeys);
        }
        return key == null
                ? Span.answer(leaf.keys.keyAt(wanted - rank), wanted)
                : Span.answer(key, rank + leaf.keys.countBefore(key));
    }

    private void insert(Leaf leaf) {
        root = Leaf.insert(root, leaf);
        leaves++;
        cache.countTreeBytes(leaf.heapBytes());
    }

    private void remove(Leaf empty) {
        root = Leaf.remove(root, empty);
        release(empty);
    }

    private void releaseAll(@Nullable Leaf subtree) {
        if (subtree != null) {
            releaseAll(subtree.left);
            releaseAll(subtree.right);
            release(subtree);
        }
    }

    private void release(Leaf leaf) {
        cache.removeList(leaf);
        leaves--;
        cache.countTreeBytes(-leaf.heapBytes());
    }
}
