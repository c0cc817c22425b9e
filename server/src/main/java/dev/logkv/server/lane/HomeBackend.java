package dev.logkv.server.lane;

import dev.logkv.LogKV;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.node.Failures;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Topology;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The backend of the home lane in a cluster. It has no data, so its rounds succeed at once. */
public record HomeBackend(Cluster cluster, Failures failures) implements Backend {

    @Override
    public @Nullable LogKV store() {
        return null;
    }

    @Override
    public Committer committer() {
        return NoData.COMMITTER;
    }

    @Override
    public Topology topology() {
        return cluster.topology();
    }

    @Override
    public Function<Outbox.Dependence, String> errorsOf(Throwable failure) {
        String error = failures.ofCommit(failure);
        return _ -> error;
    }
}
