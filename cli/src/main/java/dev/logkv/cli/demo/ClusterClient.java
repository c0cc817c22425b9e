package dev.logkv.cli.demo;

import dev.logkv.cli.cluster.Pace;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.server.client.BlockingClient;
import dev.logkv.server.client.Endpoint;
import dev.logkv.server.client.ErrorReply;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader of a cluster with one shard, as a Redis Cluster client would. It also repeats a
 * write whose outcome is unknown, so writes must be idempotent. Not thread-safe.
 */
final class ClusterClient implements AutoCloseable {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final List<Endpoint> nodes;
    private Endpoint node;
    private @Nullable BlockingClient connection;

    ClusterClient(List<Endpoint> nodes) {
        this.nodes = nodes;
        node = nodes.getFirst();
    }

    /** Returns the node that answered the last call. */
    Endpoint node() {
        return node;
    }

    /**
     * Runs a command on the leader.
     *
     * @throws CommandFailure if no node accepts it for a long time
     */
    <T> T call(Function<BlockingClient, T> command) {
        long started = Pace.REAL.nanos();
        while (true) {
            try {
                if (connection == null) {
                    connection = new BlockingClient(node, null, null, LocalCluster.REPLY_TIMEOUT);
                }
                return command.apply(connection);
            } catch (UncheckedIOException | ErrorReply e) {
                if (!isTransient(e) || Pace.REAL.hasPassed(CALL_TIMEOUT, started)) {
                    throw CommandFailure.unusable("the cluster is unavailable: " + e.getMessage());
                }
                close();
                node = nextNode(e);
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private static boolean isTransient(RuntimeException failure) {
        return !(failure instanceof ErrorReply reply)
                || reply.code().matches("MOVED|TRYAGAIN|CLUSTERDOWN|UNKNOWN");
    }

    private Endpoint nextNode(RuntimeException failure) {
        if (failure instanceof ErrorReply reply && reply.code().equals("MOVED")) {
            return Endpoint.parse(reply.detail().substring(reply.detail().indexOf(' ') + 1));
        }
        return nodes.get((nodes.indexOf(node) + 1) % nodes.size());
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
