package dev.logkv.server.lane;

import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology;

/** The backend of the home lane in a cluster. It has no data, so its rounds succeed at once. */
public record HomeBackend(Cluster cluster) implements Backend {

    @Override
    public Topology topology() {
        return cluster.topology();
    }
}
