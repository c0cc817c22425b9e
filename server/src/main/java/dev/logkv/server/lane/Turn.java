package dev.logkv.server.lane;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientInput;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Owner;
import dev.logkv.server.connection.TurnBounds;

/**
 * A client's <i>turn</i> in a lane: a short pipeline, as {@link TurnBounds} defines it, in the
 * middle of which no other client runs. The same object waits in the queue, runs on the event loop,
 * goes through an {@link Offload}, and continues in later rounds. Confined to the event loop.
 */
final class Turn {
    private final Client client;
    private long queuedNanos;

    Turn(Client client) {
        this.client = client;
    }

    Client client() {
        return client;
    }

    /** Marks the idle client as queued, at a time by the clock of the latencies. */
    void queue(long nanos) {
        queuedNanos = client.beginQueueing(nanos);
    }

    /** Returns the time at which the client was queued for its next request. */
    long queuedNanos() {
        return queuedNanos;
    }

    /** Returns whether the turn has further requests for a lane, now or after a wait. */
    boolean continuesIn(Owner lane) {
        ClientInput input = client.input();
        if (client.state() instanceof Waiting waiting) {
            return waiting.reason().keepsTurn();
        }
        return input.hasPending()
                ? input.hasPendingFor(lane)
                : input.turn().bytesLeft() > 0 && !input.isDrained() && !client.hasEnded();
    }
}
