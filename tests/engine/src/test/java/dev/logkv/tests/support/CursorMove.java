package dev.logkv.tests.support;

import dev.logkv.Cursor;
import java.util.SplittableRandom;

/** The moves of a {@link Cursor}, for randomized tests. */
public enum CursorMove {
    NEXT,
    PREVIOUS,
    SEEK,
    SEEK_FOR_PREVIOUS,
    FIRST,
    LAST;

    /** Returns any move, with equal probability. */
    public static CursorMove any(SplittableRandom random) {
        return values()[random.nextInt(values().length)];
    }

    /** Returns whether this move runs against the direction of the cursor's range. */
    public boolean isBackwards() {
        return this == PREVIOUS || this == SEEK_FOR_PREVIOUS || this == LAST;
    }

    /** Makes this move. Only the two seeks to a key use {@code key}. */
    public boolean apply(Cursor cursor, byte[] key) {
        return switch (this) {
            case NEXT -> cursor.next();
            case PREVIOUS -> cursor.previous();
            case SEEK -> cursor.seek(key);
            case SEEK_FOR_PREVIOUS -> cursor.seekForPrevious(key);
            case FIRST -> cursor.seekToFirst();
            case LAST -> cursor.seekToLast();
        };
    }
}
