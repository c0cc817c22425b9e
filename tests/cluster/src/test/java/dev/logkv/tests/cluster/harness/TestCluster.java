package dev.logkv.tests.cluster.harness;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.ClusterStatus;
import dev.logkv.testkit.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The nodes of one test, as child JVMs. After the test they are killed and their data is deleted.
 * If it failed, their logs are kept in {@code target/cluster-failures}.
 *
 * {@snippet :
 * @RegisterExtension final TestCluster cluster = new TestCluster();
 *
 * cluster.start(3, 1);
 * assertThat(cluster.client().run("SET k v")).isEqualTo("+OK");
 * cluster.leader(0).kill();
 * assertThat(cluster.client().run("GET k")).isEqualTo("v");
 * }
 */
public final class TestCluster implements AfterEachCallback, AutoCloseable {
    private final Path root;
    private final Function<Path, Host> hosts;
    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
    private final ClusterClient client = new ClusterClient(this);
    private int created;

    /** Places the nodes on the loopback interface. */
    public TestCluster() {
        this(Host::onLoopback);
    }

    /** Places the nodes on the hosts that a function makes, given a path that it may use. */
    public TestCluster(Function<Path, Host> hosts) {
        this.hosts = hosts;
        try {
            root = Files.createTempDirectory("logkv-cluster");
            Files.createDirectory(logs());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Founds a cluster, joins the other nodes, and waits until it is settled. */
    public List<TestNode> start(int nodeCount, int shards) {
        return start(nodeCount, shards, _ -> {});
    }

    /** Starts a cluster whose nodes are configured before they start. */
    public List<TestNode> start(int nodeCount, int shards, Consumer<TestNode> configuration) {
        List<TestNode> started = Stream.generate(this::newNode).limit(nodeCount).toList();
        started.forEach(configuration);
        TestNode founder = started.getFirst().found(shards);
        started.stream().skip(1).forEach(node -> node.launchJoining(founder));
        started.forEach(TestNode::awaitServing);
        awaitSettled();
        return started;
    }

    /** Starts nodes at once, all with the same list of peers, and waits until they are settled. */
    public List<TestNode> startAsPeers(int nodeCount, int shards) {
        List<TestNode> started = Stream.generate(this::newNode).limit(nodeCount).toList();
        started.forEach(node -> node.launch(peers(shards)));
        started.forEach(TestNode::awaitServing);
        awaitSettled();
        return started;
    }

    /** Returns the setting that names all nodes as peers. */
    public String peers(int shards) {
        return nodes.stream()
                .map(node -> node.host().address() + ":" + node.host().port())
                .collect(Collectors.joining(",", "peers=" + shards + ",", ""));
    }

    /** Returns a node that has an address, but neither a directory nor a process yet. */
    public TestNode newNode() {
        String name = "node" + ++created;
        var node =
                new TestNode(name, hosts.apply(root.resolve(name)), logs().resolve(name + ".log"));
        nodes.add(node);
        return node;
    }

    /**
     * Restarts a member for a training run, and makes all nodes that this JVM starts later use an
     * AOT cache from that run. This takes about as long as twenty starts.
     */
    public void cacheStartup(TestNode member, Runnable training) {
        member.terminate();
        NodeCommand.recordCache(root);
        member.restart();
        NodeCommand.useCache(root);
        training.run();
        member.terminate();
        member.restart();
    }

    /** Kills a node, deletes its data and forgets it. */
    public void discard(TestNode node) {
        node.wipe();
        nodes.remove(node);
        try {
            node.host().reservation().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<TestNode> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the nodes whose process is alive and not paused. */
    public List<TestNode> runningNodes() {
        return nodes.stream()
                .filter(node -> node.isRunning() && !node.isPaused())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the node with a client address, or null. */
    public TestNode nodeAt(InetSocketAddress address) {
        return nodes.stream().filter(n -> n.address().equals(address)).findAny().orElse(null);
    }

    /** Returns the client of the test's thread. */
    public ClusterClient client() {
        return client;
    }

    /** Returns a client for another thread, which the caller closes. */
    public ClusterClient newClient() {
        return new ClusterClient(this);
    }

    /** Waits until a running node says that it leads a shard, in the latest term that any knows. */
    public TestNode leader(int shard) {
        return Await.value(() -> {
            TestNode leader = null;
            long latestTerm = -1;
            for (TestNode node : runningNodes()) {
                ClusterStatus status = node.status();
                long term = status.shards().get(shard).number("term");
                if (term > latestTerm) {
                    latestTerm = term;
                    leader = null;
                }
                if (term == latestTerm && status.leader(shard).equals(node.id())) {
                    leader = node;
                }
            }
            assertThat(leader).as("the leader of shard %s", shard).isNotNull();
            return leader;
        });
    }

    /** Returns the running nodes other than a shard's leader. */
    public List<TestNode> followers(int shard) {
        TestNode leader = leader(shard);
        return runningNodes().stream().filter(node -> node != leader).toList();
    }

    /** Splits shards, one after the other, and waits until they are settled. */
    public void split(int shards) {
        for (int count = awaitSettled().shards().size() + 1; count <= shards; count++) {
            int wanted = count;
            Await.until(() -> {
                assertSettled();
                runningNodes()
                        .forEach(node ->
                                assertThat(node.run("CLUSTER SPLIT " + wanted)).isEqualTo("nil"));
            });
        }
        awaitSettled();
    }

    /** Moves replicas and leaders until the cluster is balanced. */
    public void rebalance() {
        for (Reply move = null; move == null || !move.isNil(); ) {
            move =
                    Await.value(() -> {
                        assertSettled();
                        Reply reply = runningNodes().getFirst().call("CLUSTER", "REBALANCE");
                        assertThat(reply.isError()).as("%s", reply).isFalse();
                        return reply;
                    });
        }
    }

    /** Waits until {@link #assertSettled} holds. */
    public ClusterStatus awaitSettled() {
        return Await.value(this::assertSettled);
    }

    /** Asserts that exactly the running nodes are members, and each sees the cluster as settled. */
    public ClusterStatus assertSettled() {
        List<TestNode> running = runningNodes();
        Set<String> ids = running.stream().map(TestNode::id).collect(Collectors.toSet());
        ClusterStatus status = null;
        for (TestNode node : running) {
            status = node.status();
            if (!status.isSettled() || !ids.equals(Set.copyOf(status.memberIds()))) {
                throw new AssertionError(
                        "not settled with " + running + "; " + node + ":\n" + status);
            }
        }
        return requireNonNull(status, "no node runs");
    }

    /**
     * Waits until the running replicas of each shard have applied the same changes, and asserts
     * that they have the same data. Nothing may be written meanwhile.
     *
     * @return the number of replicas
     */
    public int assertEqualDigests() {
        List<List<String>> digests =
                Await.value(() -> {
                    List<List<String>> all = digests();
                    assertOnePerShard(all, 1, "index");
                    return all;
                });
        assertOnePerShard(digests, 2, "hash");
        return digests.size();
    }

    /** Returns a directory for the test's own files, which is deleted with the cluster. */
    public Path scratch() {
        return root;
    }

    /** Returns the directory whose files are kept after a failure. */
    public Path logs() {
        return root.resolve("logs");
    }

    /** Copies the logs to a directory that outlives the test, and prints its path. */
    public void keepLogs(String name) {
        Path kept = Path.of("target", "cluster-failures", name).toAbsolutePath();
        Directories.delete(kept);
        Directories.copy(logs(), kept);
        System.err.println("The logs of the nodes are in " + kept);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            keepLogs(context.getRequiredTestMethod().getName());
        }
        close();
    }

    @Override
    public void close() {
        client.close();
        nodes.forEach(this::discard);
        Directories.delete(root);
    }

    /** Returns the shard, index, hash and node of each replica. */
    private List<List<String>> digests() {
        var digests = new ArrayList<List<String>>();
        for (TestNode node : runningNodes()) {
            Reply reply = node.call("CLUSTER", "DIGEST");
            assertThat(reply.isError()).as("%s replies %s", node, reply).isFalse();
            for (Reply digest : reply.elements()) {
                List<String> fields = new ArrayList<>(digest.texts());
                fields.add(node.toString());
                digests.add(fields);
            }
        }
        return digests;
    }

    private static void assertOnePerShard(List<List<String>> digests, int field, String name) {
        var first = new HashMap<String, String>();
        for (List<String> digest : digests) {
            assertThat(digest.get(field))
                    .as("the %s of shard %s among %s", name, digest.getFirst(), digests)
                    .isEqualTo(first.computeIfAbsent(digest.getFirst(), _ -> digest.get(field)));
        }
    }
}
