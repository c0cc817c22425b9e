package dev.logkv.server.lane;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Owner;

/**
 * The operations of a {@link Lane} that its components use: scheduling rounds, and letting other
 * tasks of the event loop run.
 */
interface Scheduler extends Owner {

    void scheduleRound();

    /** Schedules a sweep, which is a round of the {@link Chores}. */
    void scheduleSweep();

    /**
     * Runs an action that uses the lane's state outside a round. If a shard thread is using the
     * lane (see {@link Offload}), the action waits until that thread has finished.
     */
    void whenOnLoop(Runnable action);

    /**
     * Runs other tasks of the event loop in the middle of a command. Meanwhile the lane counts as
     * in use by a shard thread, so these tasks leave its state alone.
     */
    void interrupt(Runnable tasks);

    /** See {@link Turns#interrupt}. */
    void interruptTurn(Client client);
}
