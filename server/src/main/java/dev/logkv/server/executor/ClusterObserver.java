package dev.logkv.server.executor;

import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Receives the cluster's calls. */
record ClusterObserver(List<Replica> replicas, CompletableFuture<@Nullable Void> ended)
        implements Cluster.Observer {
    @Override
    public void attach(Replica replica) {
        replicas.add(replica);
    }

    @Override
    public CompletableFuture<@Nullable Void> detach(Replica replica) {
        replicas.remove(replica);
        return CompletableFuture.<@Nullable Void>completedFuture(null);
    }

    @Override
    public void topologyChanged() {}

    @Override
    public void received(Cluster.Publication publication) {}

    @Override
    public void removed() {
        ended.complete(null);
    }

    @Override
    public void failed(RuntimeException cause) {
        ended.completeExceptionally(cause);
    }
}
