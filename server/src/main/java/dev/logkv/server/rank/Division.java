package dev.logkv.server.rank;

import dev.logkv.CacheMiss;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.io.Serial;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides the large leaf around a query's target, in short steps. Each step scans some keys at one
 * end of the leaf, and makes small leaves of them. The two ends take turns, so the work is in
 * proportion to the target's distance from the nearer one. The tree is exact after every step, and
 * other commands may change it in between. Confined to the lane.
 */
public final class Division {
    /**
     * Thrown by a rank query whose leaf is too large to divide at once. The lane parks the request,
     * divides the leaf over several rounds, and runs the request again.
     */
    public static final class Pending extends CacheMiss {
        @Serial private static final long serialVersionUID = 1;

        private final transient Division division;

        private Pending(Division division) {
            this.division = division;
        }

        public Division division() {
            return division;
        }

        @Override
        public void load() {}
    }

    /** The number of keys that a step scans, which takes about as long as a round. */
    static final int STEP_KEYS = 4096;

    private final RankIndex index;
    private final KeyRanks set;
    private final RankTree tree;
    private final Target target;
    private boolean isAtEnd;

    Division(RankIndex index, KeyRanks set, RankTree tree, Target target) {
        this.index = index;
        this.set = set;
        this.tree = tree;
        this.target = target;
    }

    /** Returns whether the query should run again. */
    public boolean isDone() {
        return tree.isDropped() || (!awaitsCommit() && largeLeaf() == null);
    }

    /** Returns whether a follower must first finish applying a commit that the tree has missed. */
    public boolean awaitsCommit() {
        return !index.mayBegin(tree);
    }

    /** Takes one step on the lane's overlay. After a {@link CacheMiss}, it can be repeated. */
    public void step(Overlay overlay) {
        Span leaf = largeLeaf();
        if (leaf == null) {
            return;
        }
        long leafKeys = tree.leafKeys();
        long keysMax = Math.min(Math.max(STEP_KEYS, leafKeys), leaf.count() - leafKeys / 2);
        try (Scan scan = set.scan(overlay, leaf.range(isAtEnd))) {
            var _ = KeyRanks.advance(scan, 1);
            for (long passed = leafKeys; passed <= keysMax; passed += leafKeys) {
                byte[] last = KeyRanks.advance(scan, leafKeys - 1);
                byte[] next = KeyRanks.advance(scan, 1);
                // The shortest key that separates the two, and has a whole score.
                int length = Math.max(Long.BYTES, Arrays.mismatch(last, next) + 1);
                tree.divide(
                        Arrays.copyOf(isAtEnd ? last : next, length),
                        leaf.rank() + (isAtEnd ? leaf.count() - passed : passed));
            }
        }
        isAtEnd = !isAtEnd;
    }

    /** Returns a task that reads the keys of the next step on any overlay, to load them. */
    public Consumer<Overlay> readAhead() {
        Span leaf = largeLeaf();
        boolean isReversed = isAtEnd;
        return overlay -> {
            if (leaf != null) {
                try (Scan scan = set.scan(overlay, leaf.range(isReversed))) {
                    var _ = KeyRanks.advance(scan, Math.min(STEP_KEYS + 1, leaf.count()));
                }
            }
        };
    }

    /**
     * Completes the division, and returns the target's leaf, or null if the tree has no leaves.
     *
     * @throws Pending instead, if the request may park and the work is long
     */
    @Nullable Span runOrPark(Overlay overlay, boolean mayPark) {
        Span leaf = largeLeaf();
        if (mayPark && (leaf == null ? set.size() : leaf.count()) > STEP_KEYS) {
            throw new Pending(this);
        }
        while (largeLeaf() != null) {
            step(overlay);
        }
        return tree.find(target, Long.MAX_VALUE);
    }

    private @Nullable Span largeLeaf() {
        Span leaf = tree.find(target, Long.MAX_VALUE);
        return leaf != null && leaf.isLarge() ? leaf : null;
    }
}
