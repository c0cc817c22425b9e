package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Connection;
import dev.logkv.benchmarks.server.Part;
import dev.logkv.benchmarks.server.Poll;
import dev.logkv.benchmarks.server.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Measures one writer's longest wait at planned changes of the leader. The leadership goes round
 * the nodes, so the first two changes reach nodes that have not led during the run.
 */
public final class Handovers {

    /** The changes that go to a node that has not led. */
    static final int COLD = ClusterPart.REPLICAS - 1;

    private static final Duration LEAD_IN = Duration.ofMillis(200);

    private Handovers() {}

    /** A replicated system, and a client of it. */
    public interface Group {
        List<Server> nodes();

        Server leader() throws IOException, InterruptedException;

        /** Asks the leader to hand over; it may do so after this returns. */
        void move(Server leader, Server successor) throws IOException;

        /** Writes a new key, and repeats that until it is acknowledged. */
        void write() throws IOException, InterruptedException;

        /** Throws unless every acknowledged write is there. */
        void verify() throws IOException, InterruptedException;
    }

    /**
     * Returns the longest wait at each change, in milliseconds.
     *
     * @param after how long the writes continue after the request, at least
     */
    static List<Double> measure(Group group, int changes, Duration after, Duration timeout)
            throws IOException, InterruptedException {
        var waits = new ArrayList<Double>();
        group.write(); // the client's first write loads its classes
        while (waits.size() < changes) {
            var change = new FutureTask<>(() -> change(group, after, timeout));
            Thread.ofPlatform().daemon().start(change);
            try {
                double longest = 0;
                do {
                    long began = System.nanoTime();
                    group.write();
                    longest = Math.max(longest, Part.secondsSince(began) * 1e3);
                } while (!change.isDone());
                change.get();
                waits.add(longest);
            } catch (ExecutionException e) {
                throw new IOException("the handover failed: " + e.getCause(), e);
            } finally {
                change.cancel(true);
            }
        }
        group.verify();
        return waits;
    }

    private static Server change(Group group, Duration after, Duration timeout)
            throws IOException, InterruptedException {
        List<Server> nodes = group.nodes();
        Server leader = group.leader();
        Server successor = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
        Thread.sleep(LEAD_IN);
        group.move(leader, successor);
        // Polling for the leader would compete with the election.
        Thread.sleep(after);
        Poll.until(
                "the successor to lead",
                timeout,
                nodes,
                () -> group.leader().equals(successor) ? successor : null);
        return successor;
    }

    /** The one shard of a LogKV cluster. Its writer follows redirections. */
    record Shard(LocalCluster cluster, ShardWriter writer) implements Group {
        @Override
        public List<Server> nodes() {
            return cluster.nodes();
        }

        @Override
        public Server leader() throws IOException, InterruptedException {
            return cluster.leader(0);
        }

        @Override
        public void move(Server leader, Server successor) throws IOException {
            try (Connection connection = leader.connect()) {
                connection.call(
                        "CLUSTER", "MOVELEADER", "0", LocalCluster.statusOf(successor).self());
            }
        }

        @Override
        public void write() throws IOException, InterruptedException {
            writer.write();
        }

        @Override
        public void verify() throws IOException, InterruptedException {
            writer.verify();
        }
    }
}
