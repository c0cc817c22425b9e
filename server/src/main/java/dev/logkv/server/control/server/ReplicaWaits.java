package dev.logkv.server.control.server;

import dev.logkv.server.command.Call;
import dev.logkv.server.connection.Client;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Stores;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements waiting for replicas in {@code WAIT} and {@code WAITAOF}. Both commands can share it,
 * because replicas fsync every write that they receive.
 */
public final class ReplicaWaits {
    // Replication progress is polled quickly at first, because a healthy replica needs only a few
    // milliseconds. After QUICK_POLLS polls, the slow interval applies.
    private static final long QUICK_POLL_MILLIS = 1;
    private static final long QUICK_POLLS = 30;
    private static final long SLOW_POLL_MILLIS = 20;

    private final @Nullable Cluster cluster;
    private final Stores stores;
    private final ScheduledExecutorService loop;

    public ReplicaWaits(Deployment deployment, ScheduledExecutorService loop) {
        this.loop = loop;
        cluster = deployment.cluster();
        stores = deployment.stores();
    }

    /** Returns how many followers are guaranteed to have each acknowledged write. */
    private long guaranteed() {
        return cluster == null
                ? 0
                : cluster.topology().shards().stream()
                        .mapToLong(shard ->
                                shard.copies().stream().filter(Topology.Copy::votes).count() / 2)
                        .min()
                        .orElse(0);
    }

    /**
     * Replies with the number of replicas that have the client's writes, as soon as {@code wanted}
     * replicas or all replicas have them, or the timeout expires.
     *
     * @param millis the timeout, or 0 to wait forever
     * @param isForReads whether a replica counts only once a read there returns the writes
     */
    void reply(
            Call call,
            long wanted,
            long millis,
            boolean isForReads,
            BiConsumer<ReplyBuffer, Long> writer) {
        Execution execution = Execution.of(call);
        long guaranteed = guaranteed();
        long least = isForReads ? 0 : guaranteed;
        if (cluster == null || (!isForReads && wanted <= guaranteed) || execution.isNested()) {
            writer.accept(call.reply(), guaranteed);
            return;
        }
        Topology topology = cluster.topology();
        var wait = new Wait(execution.client(), guaranteed, least, millis);
        execution.afterCommit(() -> wait.begin(topology, wanted));
        execution.replyLater(() -> wait.result, writer);
    }

    private final class Wait {
        private final CompletableFuture<Long> result = new CompletableFuture<>();
        private final List<IntSupplier> counts = new ArrayList<>();
        private final Client client;
        private final long guaranteed;
        private final long least;
        private final long nanosMax;
        private final long startNanos = System.nanoTime();
        private long needed;
        private long polls;

        Wait(Client client, long guaranteed, long least, long millis) {
            this.client = client;
            this.guaranteed = guaranteed;
            this.least = least;
            nanosMax = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        }

        /**
         * Starts polling the shards that the client has written to. If it has written nothing,
         * polls the shards that this node leads.
         */
        void begin(Topology topology, long wanted) {
            needed = wanted;
            for (Replica replica : stores.replicas()) {
                if (replica.shard() < topology.shards().size()) {
                    Topology.Shard shard = topology.shards().get(replica.shard());
                    if (client.hasWritten()
                            ? client.hasWritten(shard.index())
                            : topology.self().equals(shard.leader())) {
                        counts.add(replica.trackReplication());
                        needed = Math.min(needed, shard.assigned().size() - 1L);
                    }
                }
            }
            poll();
        }

        private void poll() {
            try {
                long count = counts.stream().mapToLong(IntSupplier::getAsInt).min().orElse(0);
                if (counts.isEmpty()
                        || count >= needed
                        || System.nanoTime() - startNanos >= nanosMax
                        || client.hasEnded()
                        || client.input().hasEnded()) {
                    result.complete(counts.isEmpty() ? guaranteed : Math.max(count, least));
                } else {
                    long millis = polls++ < QUICK_POLLS ? QUICK_POLL_MILLIS : SLOW_POLL_MILLIS;
                    var _ = loop.schedule(this::poll, millis, TimeUnit.MILLISECONDS);
                }
            } catch (RuntimeException _) {
                result.complete(least); // a replica has stopped
            }
        }
    }
}
