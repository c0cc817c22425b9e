package dev.logkv.server.routing;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.spi.Replica;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Holds a read on a follower until the end of a {@linkplain Replica#catchUp catch-up} that began
 * after its arrival. One catch-up is in progress at a time, and serves all reads that precede it.
 */
final class FollowerReads {
    private final Replica replica;
    private final Executor loop;

    /** The clock of arrivals: the number of catch-ups that the node has begun. */
    private final AtomicLong begun;

    private final Set<Client> waiting = new LinkedHashSet<>();
    private boolean isCatchingUp;

    // The last catch-up that has ended, and its result.
    private long ended;
    private boolean isBehind;

    // The same, before the round took its snapshot.
    private long endedBeforeRound;
    private boolean wasBehind;

    FollowerReads(Replica replica, Executor loop, AtomicLong begun) {
        this.replica = replica;
        this.loop = loop;
        this.begun = begun;
    }

    void beginRound() {
        endedBeforeRound = ended;
        wasBehind = isBehind;
    }

    /**
     * Makes a read wait unless the current round is new enough for it. Returns whether it waits.
     */
    boolean hold(Client client, Run request) {
        if (client.input().arrival(begun.get()) < endedBeforeRound) {
            return false;
        }
        waiting.add(client);
        client.input().hold(new Pending(request, null));
        client.beginWait(new Waiting(Reason.CATCH_UP, 0, () -> waiting.remove(client)));
        if (!isCatchingUp) {
            loop.execute(this::catchUp); // after the round, whose other reads share it
            isCatchingUp = true;
        }
        return true;
    }

    /** Returns whether the leader must serve the reads that the current round does not hold. */
    boolean isBehind() {
        return wasBehind;
    }

    private void catchUp() {
        long number = begun.incrementAndGet();
        var _ = replica.catchUp().thenAccept(result -> loop.execute(() -> release(number, result)));
    }

    private void release(long number, Replica.Freshness result) {
        isBehind = result == Replica.Freshness.BEHIND;
        ended = number;
        isCatchingUp = false;
        for (Client client : List.copyOf(waiting)) {
            client.endWait();
            client.wake();
        }
    }
}
