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
 * Delays reads on a follower so that they see all writes acknowledged before they arrived.
 *
 * <p>A read waits for a {@linkplain Replica#catchUp catch-up} with the leader that began after the
 * read arrived. That catch-up must end before the read's {@linkplain dev.logkv.server.lane.Lane
 * round} takes its snapshot. One catch-up runs at a time, and serves all reads that arrived before
 * it began.
 */
final class FollowerReads {
    private final Replica replica;
    private final Executor loop;
    private final StaleReads staleReads;
    private final Statistics statistics;

    /**
     * The number of catch-ups that the node has begun: a logical clock for the arrival of reads.
     */
    private final AtomicLong begun;

    private final Set<Client> waiting = new LinkedHashSet<>();
    private boolean isCatchingUp;

    // The serial number (see 'begun') and the result of the last completed catch-up.
    private long ended;
    private Freshness freshness = Freshness.BEHIND;

    // The serial number and the result of the last catch-up that completed before the current round
    // took its snapshot.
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
     * Makes a read wait for a catch-up, unless the current round's snapshot is recent enough.
     * Returns whether the read waits.
     */
    boolean hold(Client client, Run request) {
        if (client.input().arrival(begun.get()) < endedBeforeRound) {
            return false;
        }
        waiting.add(client);
        client.input().hold(new Pending(request, null));
        client.beginWait(new Waiting(Reason.CATCH_UP, 0, () -> waiting.remove(client)));
        if (!isCatchingUp) {
            // Start the catch-up after this round, so that all of the round's reads share it.
            loop.execute(this::catchUp);
            isCatchingUp = true;
        }
        return true;
    }

    /**
     * Returns whether this follower may serve a read that {@link #hold} did not delay; if not, the
     * leader must serve it. Counts the read if it may be stale.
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
            client.resume();
        }
    }
}
