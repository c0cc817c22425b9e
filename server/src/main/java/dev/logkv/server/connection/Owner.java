package dev.logkv.server.connection;

import dev.logkv.server.measure.Delay;
import java.util.function.Consumer;

/**
 * The clients' view of a {@linkplain dev.logkv.server.lane.Lane lane}. A lane owns a client while
 * the client has requests, jobs or unsent replies there.
 */
public interface Owner {

    /** Queues an idle client, so that the lane runs its next requests. */
    void enqueue(Client client);

    /** Runs a job for a client between two commands, before any further request. */
    void submit(Client client, Consumer<Outbox> job);

    /** Returns whether a client's turn has begun in this lane, and has not ended. */
    boolean isMidTurn(Client client);

    /** Returns whether the lane's replica was a follower when its last batch of commands began. */
    boolean isFollower();

    /** Returns what the lane's queued requests and unsent replies wait for now. */
    Delay delay();
}
