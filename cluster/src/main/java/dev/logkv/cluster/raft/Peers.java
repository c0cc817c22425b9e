package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;

/**
 * Restricts the {@link PeerNetwork} to one cluster. Each request begins with the cluster's id, and
 * requests with another id are refused. This matters after a recovery, when nodes of the lost
 * cluster may still contact this address. Thread-safe.
 */
public record Peers(PeerNetwork network, Identity self) {
    /** Returns the encoder for a new request, with the cluster's id already written. */
    public Encoder request() {
        return new Encoder().putUuid(self.cluster());
    }

    /** Registers a handler that receives only the requests of this cluster's nodes. */
    public void serve(PeerNetwork.Method method, PeerNetwork.Handler handler) {
        network.serve(
                method,
                (request, reply) -> {
                    if (!request.getUuid().equals(self.cluster())) {
                        throw new IllegalStateException(
                                "the node at "
                                        + self.address().forNodes()
                                        + " belongs to another cluster");
                    }
                    handler.handle(request, reply);
                });
    }
}
