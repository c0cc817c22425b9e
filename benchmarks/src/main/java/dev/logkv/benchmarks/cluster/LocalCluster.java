package dev.logkv.benchmarks.cluster;

import dev.logkv.benchmarks.server.Connection;
import dev.logkv.benchmarks.server.Load;
import dev.logkv.benchmarks.server.Poll;
import dev.logkv.benchmarks.server.Sandbox;
import dev.logkv.benchmarks.server.Server;
import dev.logkv.testkit.ClusterStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** LogKV nodes on loopback, started and administered as an operator would. Not thread-safe. */
public final class LocalCluster implements AutoCloseable {

    /** The time limit of steps that copy data. */
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(20);

    /** A node refreshes its status more often than this. */
    private static final Duration STATUS_AGE = Duration.ofMillis(300);

    private final Sandbox sandbox;
    private final String logkv;
    private final NodeFactory factory;
    private final List<Server> nodes = new CopyOnWriteArrayList<>();

    /** Returns a node that has its client and Raft ports, and is not started yet. */
    public interface NodeFactory {
        Server create() throws IOException;
    }

    /** Creates a cluster without nodes, which the launcher {@code logkv} administers. */
    public LocalCluster(Sandbox sandbox, String logkv, NodeFactory factory) {
        this.sandbox = sandbox;
        this.logkv = logkv;
        this.factory = factory;
    }

    static ClusterStatus statusOf(Server node) throws IOException {
        try (Connection connection = node.connect()) {
            return ClusterStatus.parse(connection.call("CLUSTER", "STATUS"));
        }
    }

    /** Returns a thread-safe view of the nodes. */
    public List<Server> nodes() {
        return Collections.unmodifiableList(nodes);
    }

    /** Starts three nodes, and waits until each shard has three replicas and leaders are spread. */
    public void found(int shards) throws IOException, InterruptedException {
        add("--cluster-init", "--shards", Integer.toString(shards));
        while (nodes.size() < ClusterPart.REPLICAS) {
            join();
        }
        if (shards > 1) {
            rebalance();
        }
    }

    Server join() throws IOException, InterruptedException {
        return add("--join", contact());
    }

    /** Runs {@code logkv cluster rebalance} to its end. */
    private void rebalance() throws IOException, InterruptedException {
        sandbox.run(List.of(logkv, "cluster", "rebalance", "--server", contact()), COPY_TIMEOUT);
        awaitSettled();
    }

    /** Waits until every node sees the cluster settled, and returns the status. */
    ClusterStatus awaitSettled() throws IOException, InterruptedException {
        return Poll.until(
                "the cluster to settle",
                sandbox.timeout(),
                nodes,
                () -> {
                    ClusterStatus status = null;
                    for (Server node : nodes) {
                        status = statusOf(node);
                        if (!status.isSettled(nodes.size())) {
                            throw new IOException(status.text());
                        }
                    }
                    return status;
                });
    }

    public Server leader(int shard) throws IOException, InterruptedException {
        int port = awaitSettled().leaderPort(shard);
        return nodes.stream().filter(node -> node.port() == port).findFirst().orElseThrow();
    }

    /** Returns for each shard its leader, and a hash tag that routes keys to it. */
    List<Load.Target> targets() throws IOException, InterruptedException {
        ClusterStatus status = awaitSettled();
        var targets = new TreeMap<Integer, Load.Target>();
        try (Connection connection = nodes.getFirst().connect()) {
            for (int i = 0; targets.size() < status.shards().size(); i++) {
                String tag = "{" + i + "}";
                int shard =
                        status.shardOf(
                                Integer.parseInt(connection.call("CLUSTER", "KEYSLOT", tag)));
                targets.putIfAbsent(shard, new Load.Target(status.leaderPort(shard), tag));
            }
        }
        return List.copyOf(targets.values());
    }

    /** Waits until every replica has applied what the most advanced one had a moment before. */
    public void awaitApplied() throws IOException, InterruptedException {
        Poll.until(
                "the replicas to catch up",
                COPY_TIMEOUT,
                nodes,
                () -> {
                    var highest = new HashMap<Integer, Long>();
                    for (Map.Entry<Integer, Long> replica : applied()) {
                        highest.merge(replica.getKey(), replica.getValue(), Math::max);
                    }
                    Thread.sleep(STATUS_AGE);
                    List<Map.Entry<Integer, Long>> now = applied();
                    now.removeIf(
                            each -> each.getValue() >= highest.getOrDefault(each.getKey(), 0L));
                    return now.isEmpty() ? highest : null;
                });
    }

    /** Throws unless the replicas of each shard have equal digests. Writes must have ended. */
    void compareDigests() throws IOException, InterruptedException {
        Thread.sleep(STATUS_AGE);
        awaitApplied();
        var hashes = new TreeMap<String, List<String>>();
        for (Server node : nodes) {
            try (var connection = Connection.open(Server.address(node.port()), COPY_TIMEOUT)) {
                // Each replica has three words: shard, index and hash.
                String[] words = connection.call("CLUSTER", "DIGEST").split(" ");
                for (int i = 0; i + 2 < words.length; i += 3) {
                    hashes.computeIfAbsent(words[i], _ -> new ArrayList<>()).add(words[i + 2]);
                }
            }
        }
        if (hashes.isEmpty()
                || hashes.values().stream()
                        .anyMatch(all ->
                                Collections.frequency(all, all.getFirst())
                                        != ClusterPart.REPLICAS)) {
            throw new IOException("a shard lacks three equal digests: " + hashes);
        }
    }

    @Override
    public void close() {
        nodes.forEach(Server::kill);
    }

    private Server add(String... options) throws IOException, InterruptedException {
        Server node = factory.create();
        node.start(options);
        nodes.add(node);
        awaitSettled();
        return node;
    }

    private List<Map.Entry<Integer, Long>> applied() throws IOException {
        var replicas = new ArrayList<Map.Entry<Integer, Long>>();
        for (Server node : nodes) {
            replicas.addAll(statusOf(node).applied().entrySet());
        }
        return replicas;
    }

    private String contact() {
        return Server.HOST + ":" + nodes.getFirst().port();
    }
}
