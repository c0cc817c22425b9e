package dev.logkv.engine.store.read;

import dev.logkv.Cursor;

/** A cursor that implements all its moves with one method. */
public interface SeekableCursor extends Cursor {

    /** Makes a move, and returns whether the cursor is at an entry. */
    boolean move(Move move);

    @Override
    default boolean next() {
        return move(Move.NEXT);
    }

    @Override
    default boolean previous() {
        return move(Move.PREVIOUS);
    }

    @Override
    default boolean seek(byte[] key) {
        return move(new Move(true, false, key.clone()));
    }

    @Override
    default boolean seekForPrevious(byte[] key) {
        return move(new Move(true, true, key.clone()));
    }

    @Override
    default boolean seekToFirst() {
        return move(Move.FIRST);
    }

    @Override
    default boolean seekToLast() {
        return move(Move.LAST);
    }
}
