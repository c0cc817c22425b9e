package dev.logkv.server.lane;

import dev.logkv.server.spi.Effects;

/**
 * A maintenance task, such as expiry, that a {@link Lane} runs between client requests. Most of the
 * work happens in <i>sweeps</i>: {@link Round rounds} without clients, scheduled by {@link Chores}.
 */
interface Chore {

    /** Does a bounded amount of work. Returns whether another sweep should follow at once. */
    default boolean sweep(Dispatcher dispatcher) {
        return false;
    }

    /** Called at the start of each round in which the lane may write, before any request. */
    default void beginRound(Dispatcher dispatcher) {}

    /** Called with the writes that are about to be committed. Returns whether a sweep is due. */
    default boolean count(Effects effects) {
        return false;
    }

    /** Returns how long to delay writing clients, so that this chore can catch up. */
    default long writeDelayMillis() {
        return 0;
    }

    /** Returns whether this chore should also run during a write stall. */
    default boolean sweepsInStall() {
        return false;
    }

    /** Discards cached state, because the store may have changed outside this lane's rounds. */
    default void distrust() {}
}
