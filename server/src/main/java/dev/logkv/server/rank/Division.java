package dev.logkv.server.rank;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.io.Serial;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits the large leaf of a {@link RankTree} that contains a query's target. Splitting requires a
 * scan of the leaf's keys, so it proceeds in short steps between which other clients can run.
 *
 * <p>Each step scans some keys at one end of the leaf, and turns them into small leaves. Steps
 * alternate between the two ends, so the work is proportional to the target's distance from the
 * nearer end. The tree's counts are exact after every step, and other commands may change the set
 * between steps. Confined to the {@linkplain dev.logkv.server.lane.Lane lane}.
 */
public final class Division {
    /**
     * Thrown by a rank query whose leaf is too large to divide at once. The lane suspends (parks)
     * the request, divides the leaf over several rounds, and runs the request again.
     */
    public static final class Pending extends RuntimeException {
        @Serial private static final long serialVersionUID = 1;

        private final transient Division division;

        private Pending(Division division) {
            super(null, null, false, false);
            this.division = division;
        }

        public Division division() {
            return division;
        }
    }

    /** The number of keys that a step scans, which takes about as long as one batch of commands. */
    static final int STEP_KEYS = 4096;

    private final RankIndex index;
    private final KeyRanks set;
    private final RankTree tree;
    private final Target target;

    /** Whether the next step scans backward from the leaf's upper end. */
    private boolean isAtEnd;

    Division(RankIndex index, KeyRanks set, RankTree tree, Target target) {
        this.index = index;
        this.set = set;
        this.tree = tree;
        this.target = target;
    }

    /**
     * Returns whether the query should run again, because its leaf is small or the tree was
     * dropped.
     */
    public boolean isDone() {
        return tree.isDropped() || (!awaitsCommit() && largeLeaf() == null);
    }

    /**
     * Returns whether the build must wait until a follower has applied a commit that began before
     * the tree existed. The tree is not told of that commit's changes.
     */
    public boolean awaitsCommit() {
        return !index.mayBegin(tree);
    }

    /**
     * Scans keys at one end of the large leaf, and splits them off as small leaves. After a {@link
     * CacheMiss}, it can be repeated.
     */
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
                // The boundary is the shortest prefix that separates the two keys and includes all
                // eight bytes of the score.
                int length = Math.max(Long.BYTES, Arrays.mismatch(last, next) + 1);
                tree.divide(
                        Arrays.copyOf(isAtEnd ? last : next, length),
                        leaf.rank() + (isAtEnd ? leaf.count() - passed : passed));
            }
        }
        isAtEnd = !isAtEnd;
    }

    /**
     * Returns a task that prefetches the keys that the next step will scan into the cache. The task
     * accepts any overlay of the store.
     */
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
     * @throws Pending if the request may be suspended ({@code mayPark}) and the leaf has more keys
     *     than one step scans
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
