package dev.logkv.server.routing;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.node.StaleReads;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Replica.Freshness;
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
    private final StaleReads staleReads;
    private final Statistics statistics;

    /** The clock of arrivals: the number of catch-ups that the node has begun. */
    private final AtomicLong begun;

    private final Set<Client> waiting = new LinkedHashSet<>();
    private boolean isCatchingUp;

    // The last catch-up that has ended, and its result.
    private long ended;
    private Freshness freshness = Freshness.BEHIND;

    // The same, before the round took its snapshot.
    private long endedBeforeRound;
    private Freshness freshnessBeforeRound = Freshness.BEHIND;

    FollowerReads(
            Replica replica,
            Executor loop,
            AtomicLong begun,
            StaleReads staleReads,
            Statistics statistics) {
        this.replica = replica;
        this.loop = loop;
        this.begun = begun;
        this.staleReads = staleReads;
        this.statistics = statistics;
    }

    void beginRound() {
        endedBeforeRound = ended;
        freshnessBeforeRound = freshness;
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

    /**
     * Returns whether the follower serves a read that the current round does not hold, and counts
     * the read if it may be stale. Otherwise the leader must serve it.
     */
    boolean admit() {
        if (freshnessBeforeRound == Freshness.CUT_OFF && staleReads.areAllowed()) {
            statistics.add(Statistics.Counter.STALE_READS, 1);
            return true;
        }
        return freshnessBeforeRound == Freshness.CURRENT;
    }

    private void catchUp() {
        long number = begun.incrementAndGet();
        var _ = replica.catchUp().thenAccept(result -> loop.execute(() -> release(number, result)));
    }

    private void release(long number, Freshness result) {
        freshness = result;
        ended = number;
        isCatchingUp = false;
        for (Client client : List.copyOf(waiting)) {
            client.endWait();
            client.wake();
        }
    }
}
