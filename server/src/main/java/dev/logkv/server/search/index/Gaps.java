package dev.logkv.server.search.index;

import java.util.Arrays;

/**
 * The gaps between the values of one key's text field. Postings have short ones, which no phrase
 * spans. A query's {@code SLOP} counts them as long as Redis does.
 */
public final class Gaps {
    public static final Gaps NONE = new Gaps(new int[0]);

    /** The positions that postings leave out after a value. On disk: never change. */
    static final int STORED_WORDS = 2;

    private static final int COUNTED_WORDS = 99;

    /** The stored position at which each value but the first begins, in ascending order. */
    private final int[] starts;

    Gaps(int[] starts) {
        this.starts = starts;
    }

    /** Returns the position that counts for a stored one. */
    public long position(int stored) {
        int found = Arrays.binarySearch(starts, stored);
        long before = found < 0 ? -found - 1 : found + 1;
        return stored + before * (COUNTED_WORDS - STORED_WORDS);
    }

    /** Returns the words that all gaps count for. */
    public long words() {
        return (long) starts.length * COUNTED_WORDS;
    }
}
