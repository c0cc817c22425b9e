package dev.logkv.server.type.zset;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.storage.Scan;
import dev.logkv.server.type.zset.RankTree.Leaf;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the keys of a score index and their ranks, by counting within one leaf of the
 * {@link RankTree}. A query that has to count far divides what it has passed into small leaves, at
 * about the cost of that count. The tree is thus built where it is needed, as in database cracking
 * (Idreos et al., CIDR 2007), and a set that is only used at its ends never gets one. The first
 * count in a small leaf gives it a {@link KeyList}.
 *
 * <p>It saves the key, so it must be used before the command changes the set. Not thread-safe.
 */
final class KeyRanks {
    /** A set gets a tree once a query passes more members than this. */
    private static final int TREELESS_STEPS_MAX = 512;

    /** The size of a new leaf. */
    private static final int LEAF_KEYS = 16;

    /** Passing this many keys costs about as much as a seek. Larger leaves are divided. */
    static final int STEPS_MAX = 2 * LEAF_KEYS;

    /** Bounds what one query writes. */
    private static final int DIVIDED_KEYS_MAX = 1 << 20;

    private final Item item;
    private final RankTree tree;

    KeyRanks(Item item) {
        this.item = item;
        tree = new RankTree(item);
    }

    /** Returns up to how many members a query should pass instead of asking for ranks. */
    static int stepsMax(Item item) {
        return RankTree.exists(item) ? STEPS_MAX : TREELESS_STEPS_MAX;
    }

    /** Returns the number of keys before one, which need not exist. */
    long countBefore(byte[] key) {
        return countBefore(key, Long.MAX_VALUE);
    }

    /** If it gives up after some steps, the result is wrong, but the leaf is smaller. */
    private long countBefore(byte[] key, long stepsMax) {
        Leaf leaf = tree.leafOf(key);
        byte[] list = tree.listOf(leaf);
        list = list == null ? buildList(leaf, key) : list;
        if (list != null) {
            return leaf.countBefore() + KeyList.countBefore(list, key);
        }
        long steps = 0;
        boolean fromEnd = false;
        try (Scan below = item.scores().scan(Range.of(leaf.range().from(), key));
                Scan above =
                        leaf.count() <= STEPS_MAX
                                ? null
                                : item.scores().scan(Range.of(key, leaf.range().to()))) {
            while (!fromEnd && steps < stepsMax && below.next()) {
                fromEnd = above != null && !above.next();
                steps += fromEnd ? 0 : 1;
            }
        }
        afterCounting(leaf, fromEnd, steps);
        return leaf.countBefore() + (fromEnd ? leaf.count() - steps : steps);
    }

    /** Returns the key with a rank, which must exist. */
    byte[] keyAt(long rank) {
        Leaf leaf = tree.leafAt(rank);
        long index = rank - leaf.countBefore();
        byte[] list = tree.listOf(leaf);
        if (list != null) {
            return KeyList.keyAt(list, index);
        }
        boolean fromEnd = index > Math.max(LEAF_KEYS, leaf.count() / 2);
        long steps = fromEnd ? leaf.count() - 1 - index : index;
        byte[] key;
        try (Scan scan = scan(leaf, fromEnd)) {
            key = advance(scan, steps + 1);
        }
        afterCounting(leaf, fromEnd, steps);
        return key;
    }

    /** Returns whether {@link #countBefore} is sure to be cheap for a key. */
    boolean isCheap(byte[] key) {
        return tree.leafOf(key).count() <= TREELESS_STEPS_MAX;
    }

    /** Works towards {@link #isCheap}, for about as long as passing some members has taken. */
    void prepare(byte[] key, long steps) {
        if (steps > TREELESS_STEPS_MAX && item.keyspace().mayBuildIndex()) {
            countBefore(key, 2 * steps);
        }
    }

    /** Gives the leaf of a key a list and returns it, or null if the leaf cannot have one. */
    private byte @Nullable [] buildList(Leaf leaf, byte[] key) {
        if (leaf.count() > STEPS_MAX
                || key.length > KeyList.KEY_BYTES_MAX
                || !RankTree.exists(item)
                || !item.keyspace().mayBuildIndex()) {
            return null;
        }
        var keys = new ByteArrayOutputStream();
        try (Scan scan = scan(leaf, false)) {
            while (scan.next()) {
                byte[] next = scan.key();
                if (next.length > KeyList.KEY_BYTES_MAX) {
                    return null;
                }
                keys.write(next.length);
                keys.writeBytes(next);
            }
        }
        byte[] list = keys.toByteArray();
        tree.attach(key, list);
        item.saveUnobserved();
        return list;
    }

    private void afterCounting(Leaf leaf, boolean fromEnd, long steps) {
        // Within the tree, a leaf that needs two scans is worth dividing too.
        if (leaf.count() > STEPS_MAX && (steps > TREELESS_STEPS_MAX || RankTree.exists(item))) {
            divide(leaf, fromEnd, Math.min(steps + STEPS_MAX, DIVIDED_KEYS_MAX));
        }
    }

    /** Turns about a number of keys at one end of a leaf into leaves of their own. */
    private void divide(Leaf leaf, boolean fromEnd, long keys) {
        Keyspace keyspace = item.keyspace();
        if (!keyspace.mayBuildIndex()) {
            return;
        }
        keyspace.raiseLayout();
        long passedMax = Math.min(keys, leaf.count() - LEAF_KEYS / 2);
        try (Scan scan = scan(leaf, fromEnd)) {
            advance(scan, 1);
            for (long passed = LEAF_KEYS;
                    passed <= passedMax && !keyspace.overlay().isHalfFull();
                    passed += LEAF_KEYS) {
                byte[] last = advance(scan, LEAF_KEYS - 1);
                byte[] next = advance(scan, 1);
                // The shortest key that separates the two.
                byte[] start =
                        Arrays.copyOf(fromEnd ? last : next, Arrays.mismatch(last, next) + 1);
                tree.divide(start, fromEnd ? LEAF_KEYS : leaf.count() - passed);
            }
        }
        item.saveUnobserved();
    }

    private Scan scan(Leaf leaf, boolean fromEnd) {
        return item.scores().scan(fromEnd ? leaf.range().reversed() : leaf.range());
    }

    private static byte[] advance(Scan scan, long steps) {
        for (long step = 0; step < steps; step++) {
            if (!scan.next()) {
                throw new IllegalStateException("the score index lacks a member");
            }
        }
        return scan.key();
    }
}
