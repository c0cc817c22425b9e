package dev.logkv.server.lane;

import dev.logkv.server.spi.Effects;

/** Work of the server's own that a lane does in its rounds. {@link Chores} decides when. */
interface Chore {

    /** Takes a bounded step in a sweep. Returns whether another is due at once. */
    default boolean sweep(Dispatcher dispatcher) {
        return false;
    }

    /** Does what must precede the requests of every round. */
    default void beginRound(Dispatcher dispatcher) {}

    /** Learns of writes that are about to be committed. Returns whether a sweep is due. */
    default boolean count(Effects effects) {
        return false;
    }

    /** Returns for how long writers should be held back, so that it can catch up. */
    default long writeDelayMillis() {
        return 0;
    }

    /** Returns whether it should sweep although writers are held back. */
    default boolean sweepsInStall() {
        return false;
    }

    /** Learns that the store may have changed other than by this lane's rounds. */
    default void distrust() {}
}
