package dev.logkv.server.search.match;

import dev.logkv.Range;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.storage.Scan;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the postings of a field whose tags or words match a pattern, in the order of those
 * words. It seeks past the others, and keeps no list of words, so any number may match.
 */
final class WordScan implements AutoCloseable {
    private final IndexReader index;
    private final Field field;
    private final WordPattern pattern;
    private final Range range;
    private final long stepsMax;
    private Scan scan;
    private long steps;

    /** The term of the current word. */
    private String head = "";

    /** The start of the keys that are not wanted, or null. */
    private @Nullable String skipped;

    private String word = "";
    private long number;

    /** Opens a cursor that ends early after some {@link Effort}. */
    WordScan(IndexReader index, Field field, WordPattern pattern, long stepsMax) {
        this.index = index;
        this.field = field;
        this.pattern = pattern;
        this.stepsMax = stepsMax;
        range = IndexReader.rangeOf(Heads.wordsFrom(field, pattern.prefix()));
        index.effort().spend(Effort.SEEK);
        scan = index.store().postings(range);
    }

    boolean next() {
        int passed = 0;
        for (; steps < stepsMax && scan.next(); steps++) {
            index.effort().spend(1);
            byte[] key = scan.key();
            String found = IndexStore.headIn(key);
            number = IndexStore.numberIn(key);
            if (skipped != null && found.startsWith(skipped)) {
                if (++passed == Effort.SEEK / 4) {
                    seekPast(skipped);
                }
            } else if (index.isLive(field.number(), number)
                    && (found.equals(head) || enter(found))) {
                steps++;
                return true;
            } else {
                passed = 0;
            }
        }
        return false;
    }

    /** Makes {@link #next} pass over the other postings of the current word. */
    void skipWord() {
        skipped = head;
    }

    String word() {
        return word;
    }

    long number() {
        return number;
    }

    /** Returns the effort so far. If the cursor has ended early, it is the maximum. */
    long steps() {
        return Math.min(steps, stepsMax);
    }

    @Override
    public void close() {
        scan.close();
    }

    /** Moves to a new term, and returns whether its word matches. */
    private boolean enter(String found) {
        String full = index.word(field, found, number);
        if (full == null) {
            return false;
        }
        head = found;
        word = full;
        int mismatch = pattern.mismatch(word);
        if (mismatch != WordPattern.MATCHES) {
            skipped =
                    mismatch == WordPattern.WHOLE_WORD
                            ? head
                            : Heads.wordsFrom(field, word.substring(0, mismatch));
        }
        return mismatch == WordPattern.MATCHES;
    }

    private void seekPast(String start) {
        index.effort().spend(Effort.SEEK);
        steps += Effort.SEEK;
        scan.close();
        scan = index.store().postings(Range.of(IndexReader.rangeOf(start).to(), range.to()));
    }
}
