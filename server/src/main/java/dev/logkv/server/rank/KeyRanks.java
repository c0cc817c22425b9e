package dev.logkv.server.rank;

import dev.logkv.Range;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Converts between the keys of a sorted set's score index and their ranks. The {@link RankTree}
 * narrows a query to one leaf, and a scan counts the keys within that leaf. An instance is valid
 * until the command changes the set. Queries throw {@link Division.Pending} if much of the tree
 * must be built first.
 *
 * @param size the number of the set's members
 * @param scanner opens a scan of a range of this score index, on any overlay of the store
 */
public record KeyRanks(
        RankView view,
        Overlay overlay,
        long id,
        long size,
        BiFunction<Overlay, Range, Scan> scanner) {

    /** Scanning past this many keys costs about as much as a seek. */
    public static final int STEPS_MAX = 32;

    /**
     * The most keys that a query skips by scanning instead of building a tree. A set that is used
     * as a queue is read only near its ends, and so never needs a tree.
     */
    private static final int TREELESS_STEPS_MAX = 64;

    /**
     * Returns the most members that a query should scan before it uses the rank tree instead. The
     * limit is higher for a large set without a tree, because building the tree takes long.
     */
    public int stepsMax() {
        return view.hasTree(id)
                ? STEPS_MAX
                : Math.clamp(size / RankTree.LEAF_KEYS_MIN, TREELESS_STEPS_MAX, Division.STEP_KEYS);
    }

    public boolean hasTree() {
        return view.hasTree(id);
    }

    /** Returns the number of keys before a key, which need not exist. */
    public long countBefore(byte[] key) {
        Span span = find(new Target(key, 0));
        if (span.count() == 0) {
            return span.rank();
        }
        long steps = 0;
        // A large range is scanned on both sides of the key, until the shorter side ends.
        try (Scan below = scan(overlay, Range.of(span.from(), key));
                Scan above = span.isLarge() ? scan(overlay, Range.of(key, span.to())) : null) {
            for (; below.next(); steps++) {
                if (above != null && !above.next()) {
                    return span.rank() + span.count() - steps;
                }
            }
        }
        return span.rank() + steps;
    }

    /** Returns the key with a rank, which must exist. */
    public byte[] keyAt(long rank) {
        boolean isNearEnd = Math.min(rank, size - rank) <= Math.min(stepsMax(), TREELESS_STEPS_MAX);
        Span span = isNearEnd ? Span.whole(size) : find(new Target(null, rank));
        if (span.count() == 0) {
            return span.from();
        }
        long index = rank - span.rank();
        boolean fromEnd = index > span.count() / 2;
        try (Scan scan = scan(overlay, span.range(fromEnd))) {
            return advance(scan, fromEnd ? span.count() - index : index + 1);
        }
    }

    /**
     * Builds the tree of a large set ahead of its queries. It looks up the middle rank: a {@link
     * Division} works from both ends toward that rank, and so splits the whole set into leaves.
     */
    public void prepare() {
        if (size > Division.STEP_KEYS) {
            var _ = find(new Target(null, size / 2));
        }
    }

    Scan scan(Overlay source, Range range) {
        return scanner.apply(source, range);
    }

    List<byte[]> keysIn(Span span) {
        var keys = new ArrayList<byte[]>();
        try (Scan scan = scan(overlay, span.range(false))) {
            while (keys.size() < span.count()) {
                keys.add(advance(scan, 1));
            }
        }
        return keys;
    }

    /** Advances a scan by a number of keys, which must exist, and returns the last key. */
    static byte[] advance(Scan scan, long steps) {
        for (long step = 0; step < steps; step++) {
            if (!scan.next()) {
                throw new IllegalStateException("the score index lacks a member");
            }
        }
        return scan.key();
    }

    private Span find(Target target) {
        Span span = view.find(this, target);
        return span == null ? Span.whole(size) : span;
    }
}
