package dev.logkv.server.type.zset;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One end of a {@link Selection}: a score, a member, or both.
 *
 * @param score NaN to compare members only
 * @param member null to compare scores only
 */
@SuppressWarnings("ArrayRecordComponent") // equality matters only without a member
record Bound(double score, byte @Nullable [] member, boolean exclusive) {
    static final Bound LOWEST = ofScore(Double.NEGATIVE_INFINITY, false);
    static final Bound HIGHEST = ofScore(Double.POSITIVE_INFINITY, false);

    static Bound ofScore(double score, boolean exclusive) {
        return new Bound(score, null, exclusive);
    }

    /** Returns a lexicographic bound, which assumes that all members have the same score. */
    static Bound ofMember(byte[] member, boolean exclusive) {
        return new Bound(Double.NaN, member, exclusive);
    }

    static Bound at(Scored entry, boolean exclusive) {
        return new Bound(entry.score(), entry.member(), exclusive);
    }

    /**
     * Returns whether an entry satisfies this bound, taken as an upper bound if {@code upper} is
     * true, and otherwise as a lower bound.
     */
    boolean admits(Scored entry, boolean upper) {
        int order = Double.isNaN(score) ? 0 : Scored.compareScores(entry.score(), score);
        if (order == 0 && member != null) {
            order = Arrays.compareUnsigned(entry.member(), member);
        }
        return order == 0 ? !exclusive : (order < 0) == upper;
    }
}
