package dev.logkv.server.lane;

import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology;

/**
 * The backend of a cluster node's home {@link Lane}, which runs the commands that need no shard. It
 * has no data, so its commits succeed at once.
 */
public record HomeBackend(Cluster cluster) implements Backend {

    @Override
    public Topology topology() {
        return cluster.topology();
    }
}
