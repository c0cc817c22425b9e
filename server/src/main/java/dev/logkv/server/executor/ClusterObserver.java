package dev.logkv.server.executor;

import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Passes the cluster's calls to the event loop. Thread-safe. */
final class ClusterObserver implements Cluster.Observer {
    private static final System.Logger LOG = System.getLogger(ClusterObserver.class.getName());

    private final Executor executor;
    private final List<Replica> replicas = new CopyOnWriteArrayList<>();
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    /** The size of the messages that have been received, but not delivered yet. */
    private final AtomicLong inboxBytes = new AtomicLong();

    private final AtomicBoolean hasDropped = new AtomicBoolean();

    ClusterObserver(Executor executor) {
        this.executor = executor;
    }

    List<Replica> replicas() {
        return replicas.stream().sorted(Comparator.comparingInt(Replica::shard)).toList();
    }

    CompletableFuture<@Nullable Void> ended() {
        return ended;
    }

    @Override
    public void attach(Replica replica) {
        replicas.add(replica);
        onLoop(
                () -> {
                    executor.lanes().attach(replica);
                    router().retry();
                });
    }

    /** Rounds read a store only on the event loop, and keep nothing of it open. */
    @Override
    public CompletableFuture<@Nullable Void> detach(Replica replica) {
        var detached = new CompletableFuture<@Nullable Void>();
        replicas.remove(replica);
        Runnable task =
                () -> {
                    try {
                        executor.lanes().detach(replica);
                    } finally {
                        detached.complete(null);
                    }
                };
        if (!onLoop(task)) {
            detached.complete(null);
        }
        return detached;
    }

    @Override
    public void topologyChanged() {
        onLoop(
                () -> {
                    executor.lanes().forEach(Lane::scheduleRound);
                    router().retry();
                });
    }

    @Override
    public void received(Cluster.Publication publication) {
        long bytes = Outbox.bytesOf(publication);
        if (inboxBytes.getAndAdd(bytes) > executor.limits().commandBytesMax()) {
            inboxBytes.addAndGet(-bytes);
            if (!hasDropped.getAndSet(true)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "dropping pub/sub messages from other nodes, which arrive faster than this node delivers them; this is logged only once");
            }
            return;
        }
        onLoop(
                () ->
                        executor.pubSub()
                                .deliverLater(publication, () -> inboxBytes.addAndGet(-bytes)));
    }

    @Override
    public void removed() {
        ended.complete(null);
    }

    @Override
    public void failed(RuntimeException cause) {
        ended.completeExceptionally(cause);
    }

    private Router router() {
        return Objects.requireNonNull(executor.router());
    }

    /** Returns false if the event loop has stopped. */
    private boolean onLoop(Runnable task) {
        try {
            executor.loop().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }
}
