package dev.logkv.server.routing;

import dev.logkv.server.connection.Outbox;
import dev.logkv.server.node.StoredJson;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Passes the cluster's calls to the event loop. Thread-safe. */
public final class ClusterObserver implements Cluster.Observer {
    private static final System.Logger LOG = System.getLogger(ClusterObserver.class.getName());

    private final Executor loop;
    private final Lanes lanes;
    private final Stores stores;
    private final StoredJson json;
    private final long inboxBytesMax;
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    /** The size of the messages that have been received, but not delivered yet. */
    private final AtomicLong inboxBytes = new AtomicLong();

    private final AtomicBoolean hasDropped = new AtomicBoolean();

    public ClusterObserver(
            Executor loop, Lanes lanes, Stores stores, StoredJson json, long inboxBytesMax) {
        this.json = json;
        this.loop = loop;
        this.lanes = lanes;
        this.stores = stores;
        this.inboxBytesMax = inboxBytesMax;
    }

    public CompletableFuture<@Nullable Void> ended() {
        return ended;
    }

    @Override
    public void attach(Replica replica) {
        json.inspect(replica.store());
        stores.attach(replica);
        onLoop(() -> lanes.attach(replica));
    }

    /**
     * Stops using a replica. The result waits only for a shard thread that is running the replica's
     * commands, because no cursor stays open between batches of commands.
     */
    @Override
    public CompletableFuture<@Nullable Void> detach(Replica replica) {
        var detached = new CompletableFuture<@Nullable Void>();
        stores.detach(replica);
        if (!onLoop(() -> lanes.detach(replica, () -> detached.complete(null)))) {
            detached.complete(null);
        }
        return detached;
    }

    @Override
    public void topologyChanged() {
        json.inspectFormat();
        onLoop(lanes::topologyChanged);
    }

    @Override
    public @Nullable String objectionToSplit() {
        return lanes.objectionToSplit(stores);
    }

    @Override
    public void received(Cluster.Publication publication) {
        long bytes = Outbox.bytesOf(publication);
        if (inboxBytes.getAndAdd(bytes) > inboxBytesMax) {
            inboxBytes.addAndGet(-bytes);
            if (!hasDropped.getAndSet(true)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "dropping pub/sub messages from other nodes, which arrive faster than this node delivers them; this is logged only once");
            }
            return;
        }
        onLoop(() -> lanes.home().deliver(publication, () -> inboxBytes.addAndGet(-bytes)));
    }

    @Override
    public void removed() {
        ended.complete(null);
    }

    @Override
    public void failed(RuntimeException cause) {
        ended.completeExceptionally(cause);
    }

    /** Submits a task to the event loop. Returns false if the event loop has stopped. */
    private boolean onLoop(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }
}
