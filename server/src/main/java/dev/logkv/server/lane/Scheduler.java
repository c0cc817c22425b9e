package dev.logkv.server.lane;

import dev.logkv.server.connection.Owner;

/** A {@link Lane} as its own parts know it: they can ask for rounds, and yield the loop. */
interface Scheduler extends Owner {

    void scheduleRound();

    /** Schedules a sweep, which is a round of the {@link Chores}. */
    void scheduleSweep();

    /** Runs an action that uses the lane's state outside a round: now, or after its offload. */
    void whenOnLoop(Runnable action);

    /**
     * Runs other tasks of the event loop in the middle of a command. To them, the lane looks as
     * during an offload.
     */
    void interrupt(Runnable tasks);
}
