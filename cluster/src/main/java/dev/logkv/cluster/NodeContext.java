package dev.logkv.cluster;

import dev.logkv.Options;
import dev.logkv.server.spi.Cluster;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What the parts of a running node share. Thread-safe. */
interface NodeContext {
    Identity identity();

    default String id() {
        return identity().id();
    }

    NodeDirectory directory();

    RaftHost raft();

    PeerNetwork network();

    Reports reports();

    Clocks clocks();

    Cluster.Observer observer();

    /** Returns options for the store in a directory, within the memory budget of the node. */
    Options.Builder storeOptions(Path store);

    /** Returns the memory budget of all replicas together. */
    long memoryBytes();

    /** Returns the newest placement that this node has seen. */
    Placement placement();

    /** Learns of a committed placement. An old one is ignored. */
    void adopt(Placement placement);

    /** Returns this node's replica of a shard if it is running, or null. */
    @Nullable ShardReplica replica(int shard);

    /** Returns false if the node is stopping or its clock is wrong. */
    boolean mayLead();

    /** Tells the server and the other nodes soon that a role or a configuration has changed. */
    void changed();

    /** Stops the node. */
    void fail(String problem, Throwable cause);

    /** Starts a request to another node. */
    default Encoder request() {
        return new Encoder().putUuid(identity().cluster());
    }

    /** Serves the requests of this cluster's nodes. */
    default void serve(PeerNetwork.Method method, PeerNetwork.Handler handler) {
        network()
                .serve(
                        method,
                        (request, reply) -> {
                            if (!request.getUuid().equals(identity().cluster())) {
                                throw new IllegalStateException(
                                        "the node at "
                                                + identity().address().forNodes()
                                                + " belongs to another cluster");
                            }
                            handler.handle(request, reply);
                        });
    }
}
