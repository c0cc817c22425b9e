package dev.logkv.cluster.replica;

import dev.logkv.server.spi.Replica;
import java.util.concurrent.CompletableFuture;

/** Receives the events of a node's replicas. Calls come from any thread and must not block. */
public interface ReplicaListener {
    /** Called when a replica has started. */
    void attach(Replica replica);

    /** Called when a replica has stopped. The result completes when its store is no longer read. */
    CompletableFuture<?> detach(Replica replica);

    /** Called when a replica has started, stopped or split. */
    void changed();

    /** Called when a replica cannot continue. The node must stop. */
    void fail(String problem, Throwable cause);

    /** Called when a replica's role, leader or voters have changed. */
    void roleChanged();
}
