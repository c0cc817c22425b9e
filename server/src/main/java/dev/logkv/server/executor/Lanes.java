package dev.logkv.server.executor;

import dev.logkv.LogKV;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Replica;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Lane lanes} of a server, and the clients' way into them. A standalone server has
 * only the <i>home</i> lane, with its store. On a node of a cluster, the home lane has no data, so
 * its rounds never wait, and each replica has a lane of its own.
 *
 * <p>A client is in one lane at a time, and leaves it only after its replies have been sent. Its
 * commands therefore take effect in order. A client that no lane binds is in the home lane.
 */
final class Lanes {
    /** Input is not read while a client that can run has this much of it queued. */
    private static final long QUEUED_INPUT_BYTES_MAX = 128 << 10;

    // For how many ticks a node that has handed its shards over still redirects its clients.
    private static final int REDIRECT_TICKS_MIN = 2;
    private static final int REDIRECT_TICKS_MAX = 30;

    private final Executor executor;
    private final Lane home;
    private final Map<Integer, Lane> byShard = new HashMap<>();

    /** Includes the lanes of detached replicas, until they are idle. */
    private final Set<Lane> all = new LinkedHashSet<>();

    private final ArrayDeque<Lane> postponed = new ArrayDeque<>();
    private final BiConsumer<Client, String> disconnector = this::disconnect;
    private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

    /** The size of the effects and replies of the rounds that are being committed. */
    private long heldBytes;

    private boolean stopRequested;
    private int redirectTicks;
    private boolean stopping;

    /** Creates the home lane. Its store is null on a node of a cluster. */
    Lanes(Executor executor, @Nullable LogKV store, Committer committer) {
        this.executor = executor;
        home = new Lane(executor, this, store, committer, null);
        all.add(home);
    }

    void start() {
        home.commitInitialWrites();
        var _ =
                executor.loop()
                        .scheduleWithFixedDelay(
                                this::tick,
                                ExpirySweep.INTERVAL_MILLIS,
                                ExpirySweep.INTERVAL_MILLIS,
                                TimeUnit.MILLISECONDS);
    }

    CompletableFuture<@Nullable Void> stop() {
        executor.loop()
                .execute(
                        () -> {
                            stopRequested = true;
                            if (executor.router() == null
                                    || executor.clients().active().isEmpty()) {
                                beginStop();
                            }
                        });
        return stopped;
    }

    boolean isStopping() {
        return stopping;
    }

    Lane home() {
        return home;
    }

    /** Returns the lane of a shard, or null if this node has no replica of it. */
    @Nullable Lane ofShard(int shard) {
        return byShard.get(shard);
    }

    /** Returns the lane that a client is in. */
    Lane of(Client client) {
        if (!client.lane.binds(client)) {
            client.lane = home;
        }
        return client.lane;
    }

    void forEach(Consumer<Lane> action) {
        all.forEach(action);
    }

    void attach(Replica replica) {
        var lane =
                new Lane(
                        executor,
                        this,
                        replica.store(),
                        replica,
                        new Leadership(executor, replica));
        byShard.put(replica.shard(), lane);
        all.add(lane);
        lane.scheduleRound();
    }

    void detach(Replica replica) {
        Lane lane = byShard.get(replica.shard());
        if (lane != null && lane.committer().equals(replica)) {
            byShard.remove(replica.shard());
            lane.detach();
        }
    }

    /** Runs a job in a client's lane, before its next request. The job gets that lane's outbox. */
    void submit(Client client, Consumer<Outbox> job) {
        Lane lane = of(client);
        client.jobs++;
        lane.submit(
                () -> {
                    client.jobs--;
                    job.accept(lane.outbox());
                });
    }

    /** Counts a client's input, and disconnects clients while a limit is exceeded. */
    void limitInput(Client client) {
        executor.clients().limitInput(client, disconnector);
    }

    /** Lets a client run its next request, if it has one and may run. */
    void wake(Client client) {
        if (client.inputEnded && client.lane.blocked().remove(client)) {
            // The peer has probably gone, and an element that was popped for it would be lost.
            disconnect(client, null);
        }
        boolean canRun = !client.ended && !client.isWaiting() && !client.hasBacklog();
        if (canRun && !client.ready) {
            of(client).enqueue(client);
        }
        // A client that cannot run is still read, up to its limit, to notice when it disconnects.
        boolean reading = !canRun || client.parser.queuedBytes() < QUEUED_INPUT_BYTES_MAX;
        if (reading != client.reading) {
            client.reading = reading;
            client.transport.setReading(reading);
        }
    }

    /** Closes a connection after its pending replies and a final error, if one is given. */
    void disconnect(Client client, @Nullable String error) {
        executor.end(client);
        submit(
                client,
                outbox -> {
                    if (error != null) {
                        outbox.error(client, error);
                    }
                    outbox.close(client);
                });
    }

    /** Counts the memory that a round holds during its commit. */
    void hold(long bytes) {
        heldBytes += bytes;
    }

    void release(long bytes) {
        heldBytes -= bytes;
        while (!postponed.isEmpty() && !holdsTooMuch()) {
            executor.loop().execute(postponed.remove()::runRound);
        }
    }

    /** Postpones a lane's round if those of the others hold too much memory. Returns whether so. */
    boolean postpones(Lane lane) {
        return holdsTooMuch() && postponed.add(lane);
    }

    void becameIdle(Lane lane) {
        if (!lane.isAttached()) {
            all.remove(lane);
        }
        if (stopping && all.stream().noneMatch(Lane::isBusy)) {
            executor.clients().all().stream()
                    .filter(client -> client.transport.isInProcess())
                    .forEach(executor.clients()::kill);
            stopped.complete(null);
        }
    }

    private boolean holdsTooMuch() {
        return heldBytes > executor.limits().commandBytesMax();
    }

    /** Each round of a sweep also tells a replica's lane whether it still leads. */
    private void tick() {
        Router router = executor.router();
        if (router != null) {
            if (stopRequested
                    && !stopping
                    && ++redirectTicks
                            >= (router.hasWaiters() ? REDIRECT_TICKS_MAX : REDIRECT_TICKS_MIN)) {
                beginStop();
            }
            router.retry();
        }
        all.forEach(Lane::scheduleSweep);
    }

    private void beginStop() {
        stopping = true;
        home.scheduleRound();
    }
}
