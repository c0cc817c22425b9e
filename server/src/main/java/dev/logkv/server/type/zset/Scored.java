package dev.logkv.server.type.zset;

import java.util.Arrays;
import java.util.Comparator;

/** A member of a sorted set and its score, which is never NaN. */
@SuppressWarnings("ArrayRecordComponent") // compared only with ORDER
record Scored(byte[] member, double score) {

    /** The order of a sorted set: by score, then by member. */
    static final Comparator<Scored> ORDER =
            (first, second) -> {
                int order = compareScores(first.score, second.score);
                return order != 0 ? order : Arrays.compareUnsigned(first.member, second.member);
            };

    /** Compares two scores, of which -0 and 0 are equal. */
    static int compareScores(double first, double second) {
        return first == second ? 0 : Double.compare(first, second);
    }
}
