package dev.logkv.server.type.zset;

import dev.logkv.server.keyspace.Names;
import dev.logkv.server.rank.KeyRanks;
import org.jspecify.annotations.Nullable;

/**
 * Computes ranks, counts and offsets in a large sorted set. {@link KeyRanks} ranks the index keys;
 * this class adds lexicographic bounds and <i>ties</i>. A tie is a group of members with the same
 * score and the same long prefix, which the {@link ScoreIndex} may store out of order.
 */
final class Ranks {
    private final SortedSetValue set;
    private final KeyRanks keys;

    Ranks(SortedSetValue set) {
        this.set = set;
        keys = set.item().ranks();
    }

    /**
     * Returns the number of members before a lower bound, or up to an upper bound. The bound must
     * have a score.
     */
    long countTo(Bound bound, boolean upper) {
        if (isEnd(bound, upper)) {
            return upper ? set.size() : 0;
        }
        byte[] key = keyOf(bound, upper);
        byte[] member = bound.member();
        long count = keys.countBefore(key);
        if (member != null && member.length >= Names.PREFIX_BYTES) {
            var end = new Bound(bound.score(), member, bound.exclusive() == upper);
            count += set.walk(Selection.between(ScoreIndex.boundAt(key), end, false), _ -> {});
        }
        return count;
    }

    /** Returns the number of members between two bounds. */
    long count(Bound min, Bound max) {
        Bound from = withScore(min);
        Bound to = withScore(max);
        return from != null && to != null
                ? Math.max(0, countTo(to, true) - countTo(from, false))
                : set.walk(Selection.between(min, max, false), _ -> {});
    }

    /** Returns an equivalent selection, without an offset if that is faster. */
    Selection seek(Selection selection) {
        boolean reversed = selection.reversed();
        if (!isEnd(selection.start(), reversed) && selection.offset() <= keys.stepsMax()) {
            return selection;
        }
        Bound start = withScore(selection.start());
        if (selection.offset() >= set.size()) {
            return selection.slice(0, 0);
        }

        if (start == null || withScore(selection.end()) == null) {
            return selection;
        }
        long rank =
                countTo(start, reversed)
                        + (reversed ? -1 - selection.offset() : selection.offset());
        if (rank < 0 || rank >= set.size()) {
            return selection.slice(0, 0);
        }
        Bound first = boundAt(rank);
        return new Selection(
                reversed ? selection.min() : first,
                reversed ? first : selection.max(),
                reversed,
                0,
                selection.limit());
    }

    private Bound boundAt(long rank) {
        byte[] key = keys.keyAt(rank);
        Bound bound = ScoreIndex.boundAt(key);
        if (!ScoreIndex.mayTie(key)) {
            return bound;
        }
        long tied = rank - keys.countBefore(keyOf(bound, false));
        return Bound.at(set.first(Selection.from(bound, false).slice(tied, 1)), false);
    }

    /**
     * Returns a bound that has a score. A lexicographic bound gets the score that all members
     * share. If their scores differ, it has no rank, and the result is null.
     */
    private @Nullable Bound withScore(Bound bound) {
        if (!Double.isNaN(bound.score())) {
            return bound;
        }
        double score = set.first(Selection.all(false)).score();
        return score == set.first(Selection.all(true)).score()
                ? new Bound(score, bound.member(), bound.exclusive())
                : null;
    }

    private static boolean isEnd(Bound bound, boolean upper) {
        return bound.equals(upper ? Bound.HIGHEST : Bound.LOWEST);
    }

    /**
     * Returns the index key that corresponds to a bound. For a bound inside a tie, returns the key
     * at the start of that tie.
     */
    private static byte[] keyOf(Bound bound, boolean upper) {
        byte[] member = bound.member();
        if (member == null) {
            return ScoreIndex.edge(bound, upper);
        }
        return ScoreIndex.edge(
                bound, bound.exclusive() != upper && member.length < Names.PREFIX_BYTES);
    }
}
