package dev.logkv.cluster.raft;

import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;

/**
 * The {@link PeerNetwork} as a member of a cluster uses it. Each request begins with the cluster's
 * id, and a node refuses another cluster's: after a recovery, the nodes of the lost cluster may
 * still know this address. Thread-safe.
 */
public record Peers(PeerNetwork network, Identity self) {
    /** Starts a request to another node. */
    public Encoder request() {
        return new Encoder().putUuid(self.cluster());
    }

    /** Serves the requests of this cluster's nodes. */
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
