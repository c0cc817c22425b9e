package dev.logkv.engine.store.read;

import java.util.function.Consumer;

/**
 * The key ranges in which a transaction's own deletions hide the stored entries from one cursor.
 * The cursor joins ranges that have no stored entry between them. Not thread-safe.
 */
public final class Overlay {
    /** Hides nothing, so it is never widened. */
    public static final Overlay NONE = new Overlay(Gaps.NONE, ignored -> {});

    private final Consumer<Gap> widened;
    private Gaps hidden;

    /**
     * Creates the overlay of a new cursor.
     *
     * @param widened receives the joined ranges, for the transaction's later cursors
     */
    public Overlay(Gaps hidden, Consumer<Gap> widened) {
        this.hidden = hidden;
        this.widened = widened;
    }

    Gaps hidden() {
        return hidden;
    }

    /**
     * Adds a range in which the transaction sees no stored entry, so that no seek walks it again.
     */
    void widen(Gap gap) {
        hidden = hidden.with(gap);
        widened.accept(gap);
    }
}
