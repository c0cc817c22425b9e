package dev.logkv.cluster;

import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.node.NodeOpener;
import dev.logkv.cluster.raft.RaftWarmUp;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.ClusterProvider;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The cluster module's entry point, which the server loads as a service. Only this class refers to
 * the system clock; all other classes are given a clock.
 */
public final class RatisProvider implements ClusterProvider {
    /** For {@link java.util.ServiceLoader}. */
    public RatisProvider() {}

    @Override
    public Optional<NodeAddress> recordedAddress(Path directory) {
        return NodeOpener.recordedAddress(directory);
    }

    @Override
    public Cluster open(NodeSettings settings) {
        return NodeOpener.open(settings, System::nanoTime);
    }

    @Override
    public void warmUp(Path scratch) throws IOException {
        RaftWarmUp.run(scratch, new NodeClock(InstantSource.system(), System::nanoTime));
    }
}
