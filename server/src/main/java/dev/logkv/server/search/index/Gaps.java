package dev.logkv.server.search.index;

import java.util.Arrays;

/**
 * The gaps between the values of one key's text field. Postings have short ones, which no phrase
 * spans. A query's {@code SLOP} counts them as long as Redis does.
 */
public final class Gaps {
    public static final Gaps NONE = new Gaps(new int[] {0}, new int[] {0});

    private static final long WORDS = 99;

    // For each value, its first position in the postings, and the number of words before it.
    private final int[] starts;
    private final int[] wordsBefore;

    Gaps(int[] starts, int[] wordsBefore) {
        this.starts = starts;
        this.wordsBefore = wordsBefore;
    }

    /** Returns the position that counts for one in a posting. */
    public long position(int stored) {
        int found = Arrays.binarySearch(starts, stored);
        int value = found < 0 ? -found - 2 : found;
        return wordsBefore[value] + value * WORDS + stored - starts[value];
    }

    /** Returns the words that all gaps count for. */
    public long words() {
        return (starts.length - 1) * WORDS;
    }
}
