package dev.logkv.cluster.replica;

import dev.logkv.server.spi.Replica;
import java.util.concurrent.CompletableFuture;

/** What a node learns from its replicas. Calls come from any thread and must not block. */
public interface ReplicaListener {
    /** Learns that a replica has started. */
    void attach(Replica replica);

    /** Learns that a replica has stopped. The result completes when its store is no longer read. */
    CompletableFuture<?> detach(Replica replica);

    /** Learns that a replica has started, stopped or split. */
    void changed();

    /** Learns that a replica cannot continue. The node must stop. */
    void fail(String problem, Throwable cause);

    /** Learns that a replica's role, leader or voters have changed. */
    void roleChanged();
}
