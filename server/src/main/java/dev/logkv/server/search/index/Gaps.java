package dev.logkv.server.search.index;

import java.util.Arrays;

/**
 * Converts the stored positions of words to those that a query's {@code SLOP} measures, for one
 * text field of one document. The two differ if the field has several texts, such as the elements
 * of a JSON array: the index leaves two positions between the texts, whereas Redis leaves 99.
 */
public final class Gaps {
    /** For a field with a single text, whose positions need no conversion. */
    public static final Gaps NONE = new Gaps(new int[] {0}, new int[] {0});

    /** The positions that Redis leaves between two texts. */
    private static final long WORDS = 99;

    // For each text, the stored position of its first word, and the word count of earlier texts.
    private final int[] starts;
    private final int[] wordsBefore;

    Gaps(int[] starts, int[] wordsBefore) {
        this.starts = starts;
        this.wordsBefore = wordsBefore;
    }

    /** Converts a word's stored position to the position that Redis would give the word. */
    public long position(int stored) {
        int found = Arrays.binarySearch(starts, stored);
        int value = found < 0 ? -found - 2 : found;
        return wordsBefore[value] + value * WORDS + stored - starts[value];
    }

    /** Returns the total number of positions that Redis would leave between the texts. */
    public long words() {
        return (starts.length - 1) * WORDS;
    }
}
