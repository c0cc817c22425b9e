package dev.logkv.server.rank;

import dev.logkv.Range;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Converts between the keys of one score index and their ranks: the tree gives a leaf, and a scan
 * counts within it. It is valid until the command changes the set. Its queries throw {@link
 * Division.Pending} if the tree needs much work first.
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

    /** Passing this many keys costs about as much as a seek. */
    public static final int STEPS_MAX = 32;

    /** A set gets no tree for a count or an offset of up to this many keys, as in a queue. */
    private static final int TREELESS_STEPS_MAX = 512;

    /**
     * Returns up to how many members a query should pass instead of asking for ranks. That is more
     * in a large set without a tree, which would take long to build.
     */
    public int stepsMax() {
        return view.hasTree(id)
                ? STEPS_MAX
                : Math.clamp(size / RankTree.LEAF_KEYS_MIN, TREELESS_STEPS_MAX, Division.STEP_KEYS);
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

    /** Prepares a large set for any query: a division reaches the middle of a leaf last. */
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

    /** Passes a number of keys, which must exist, and returns the last. */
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
