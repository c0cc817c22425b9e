package dev.logkv.server.rank;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory order-statistic tree over the score index of one sorted set. It divides the index
 * into key ranges, the {@linkplain Leaf leaves}, and counts the keys in each. A key's rank is the
 * sum of the earlier leaves' counts plus its offset within its leaf, so a query scans only one
 * leaf.
 *
 * <p>Thread-safe: only the {@linkplain dev.logkv.server.lane.Lane lane} changes the counts, but
 * other threads read them, and may {@linkplain #shrink shrink} or {@linkplain #drop drop} the tree
 * between any two calls. Each change allocates before it modifies anything, so an exhausted heap
 * leaves the counts exact.
 */
final class RankTree {
    /** The number of keys in a new leaf, unless memory is scarce. */
    static final int LEAF_KEYS_MIN = 64;

    /** The estimated heap size without the leaves, including its entries in two maps. */
    private static final int OVERHEAD_BYTES = 192;

    /**
     * The most keys in a leaf that gets a {@link KeyList}. Every write to the leaf searches that
     * list linearly.
     */
    private static final int LISTED_KEYS_MAX = 512;

    /**
     * The queries per leaf after which a coarsened tree gets finer leaves again. Dividing a leaf
     * costs about two queries, so a tree that keeps being coarsened spends a bounded share of its
     * time on that.
     */
    private static final int REFINING_QUERIES_PER_LEAF = 16;

    // A new tree in a full cache starts with this many leaves, unless they would have more keys
    // than this.
    private static final int COARSE_LEAVES = 16;
    private static final int COARSE_KEYS_MAX = LISTED_KEYS_MAX;

    private final RankCache cache;
    private final Consumer<RankTree> onDrop;

    /** The root of the leaves' search tree; null before {@link #begin} and after {@link #drop}. */
    private @Nullable Leaf root;

    private long size;

    /** The {@link RankIndex} version at which the tree was initialized or last changed. */
    private long version;

    private long leaves;

    /**
     * Whether a query has used the tree since the last {@link #shrink}. The query that initialized
     * the tree does not count.
     */
    private boolean isReused;

    /** The number of queries since {@link #leafKeys} last changed. */
    private long queries;

    /**
     * Whether the tree was mostly built before it was last refined, which divides only the leaves
     * that are queried.
     */
    private boolean wasBuilt;

    private volatile long leafKeys = LEAF_KEYS_MIN;
    private volatile boolean isDropped;

    /**
     * A follower may initialize the tree only from a snapshot with a higher sequence number than
     * this. An older snapshot lacks a commit that is never reported to the tree, because it began
     * before the tree was created. Confined to the lane.
     */
    long unseenSequence;

    RankTree(RankCache cache, Consumer<RankTree> onDrop) {
        this.cache = cache;
        this.onDrop = onDrop;
        synchronized (cache) {
            cache.add(this, OVERHEAD_BYTES);
        }
    }

    /**
     * Prepares the tree for a query. The first call initializes it with one leaf for the whole set.
     */
    void begin(long setSize, long currentVersion) {
        synchronized (cache) {
            if (root == null && !isDropped) {
                size = setSize;
                version = currentVersion;
                // Fine leaves would push other trees out of a full cache, whose rebuilds would then
                // do the same.
                leafKeys =
                        cache.isCrowded()
                                ? Math.clamp(size / COARSE_LEAVES, LEAF_KEYS_MIN, COARSE_KEYS_MAX)
                                : LEAF_KEYS_MIN;
                insert(new Leaf(Span.START, setSize));
            } else {
                isReused = true;
                refineIfBusy();
            }
            assert isDropped || size == setSize : "a rank tree has missed a change";
            if (size != setSize) {
                drop();
            }
            cache.trim();
        }
    }

    /**
     * Lowers {@link #leafKeys} if a coarse tree is queried often. The existing leaves then count as
     * too large, so each later query splits the leaf that it meets.
     */
    private void refineIfBusy() {
        if (leafKeys > LEAF_KEYS_MIN && ++queries > REFINING_QUERIES_PER_LEAF * leaves) {
            wasBuilt = isMostlyBuilt();
            leafKeys = Math.max(LEAF_KEYS_MIN, leafKeys / 4);
            queries = 0;
        }
    }

    long leafKeys() {
        return leafKeys;
    }

    /**
     * Returns whether about half of the set or more has been split into leaves of {@link #leafKeys}
     * keys. A new tree has a single leaf for the whole set.
     */
    boolean isMostlyBuilt() {
        synchronized (cache) {
            return wasBuilt || 2 * leaves * leafKeys > size;
        }
    }

    boolean isDropped() {
        return isDropped;
    }

    /** Returns whether the lane has changed or initialized the tree after the given version. */
    boolean isNewerThan(long other) {
        return version > other;
    }

    /**
     * Returns the range of the leaf that contains a target, or the exact {@linkplain Span#answer
     * answer} if that leaf has a key list. Returns null if the tree has no leaves, or is newer than
     * {@code versionMax}.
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
     * Splits a leaf in two.
     *
     * @param start the start of the upper leaf, which must be between two keys of the old leaf
     * @param rank the number of the set's keys before {@code start}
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
     * Frees memory by doubling the number of keys per leaf. Drops the tree instead if it would then
     * save a query little, or a query would scan for longer than a {@link Division}'s step. Does
     * neither if a query has reused the tree since the previous call. The caller holds the cache's
     * monitor.
     */
    void shrink() {
        if (isReused) {
            isReused = false;
            return;
        }
        long doubled = 2 * leafKeys;
        if (2 * doubled > size || (doubled > Division.STEP_KEYS && size / doubled < doubled)) {
            drop();
            return;
        }
        leafKeys = doubled;
        queries = 0;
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

    /**
     * Searches the tree for a target. A rank beyond the end is treated as the last rank, because
     * the set may shrink while a query waits.
     */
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
