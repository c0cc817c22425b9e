package dev.logkv.engine.store.read;

import org.jspecify.annotations.Nullable;

/**
 * A move of a cursor: a step from its position, or a seek.
 *
 * @param isBackwards whether the move runs against the direction of the cursor's range
 * @param key the key at which a seek starts, inclusive; null for a step, or a seek from one end.
 *     The array is not copied and must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // moves are never compared
public record Move(boolean isSeek, boolean isBackwards, byte @Nullable [] key) {

    public static final Move NEXT = new Move(false, false, null);
    static final Move PREVIOUS = new Move(false, true, null);
    static final Move FIRST = new Move(true, false, null);
    static final Move LAST = new Move(true, true, null);
}
