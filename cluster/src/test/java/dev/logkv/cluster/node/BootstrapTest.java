package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts, kills and wipes the nodes of a new cluster in seeded orders. A kill is an interrupt,
 * which also aborts the file operation in progress.
 */
@Tag("slow")
class BootstrapTest {

    private static final long SEED = Effort.seed(1);
    private static final int SHARDS = 2;
    private static final int STEPS = 10;

    /** About one poll of the peers, so that steps fall into all phases of a founding. */
    private static final Duration STEP_MAX = Duration.ofMillis(350);

    @TempDir Path root;

    private final Map<TestNode, Thread> starting = new HashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private List<TestNode> nodes = List.of();
    private NodeAddress advertised;

    @Test
    @Tag("long")
    void peers_startedKilledAndWipedInAnyOrder_formOneCluster() throws Exception {
        nodes =
                IntStream.range(0, 3)
                        .mapToObj(i -> new TestNode(root.resolve("node" + i)))
                        .toList();
        for (TestNode node : nodes) {
            // Like the server's, it writes something random.
            node.preparer =
                    store ->
                            store.bucket(TestNode.BUCKET)
                                    .put(TestNode.bytes("salt"), TestNode.bytes(Identity.newId()));
        }
        Budget budget = Budget.start(1);
        for (long seed = SEED; budget.allows(seed - SEED); seed++) {
            System.out.println("seed " + seed);
            try {
                disturb(new Random(seed * 0x9E3779B97F4A7C15L));
                nodes.forEach(this::start);
                awaitWhileAllStart(() -> !skipListening());
                assertFormsOneCluster();
            } finally {
                for (TestNode node : nodes) {
                    wipe(node);
                }
            }
        }
        System.out.println(counts);
    }

    @Test
    void peers_allEmptyWhileAnUnlistedMemberRuns_foundNothing() throws Exception {
        try (var cluster = new TestCluster(root.resolve("old"), 1)) {
            TestNode member = cluster.leader(0);
            nodes = List.of(new TestNode(root.resolve("a")), new TestNode(root.resolve("b")));
            var planner = new Planner(member.view().placement(), _ -> true);
            planner.join(Identity.newId(), nodes.getLast().address, "");
            member.cluster().applyPlacement(planner.result());

            assertWaitsBecause(
                    "still has a member at this address",
                    () ->
                            TestNode.await(() ->
                                    Hello.of(
                                                            member.peers().network(),
                                                            nodes.getLast().address.forNodes())
                                                    .state()
                                            == Hello.State.JOINING));
        }
    }

    @Test
    void peers_besideBackups_foundNothingEmpty_butFromTheRestoredStore() throws Exception {
        nodes = List.of(new TestNode(root.resolve("a")), new TestNode(root.resolve("b")));
        firstData =
                _ -> {
                    throw new IllegalStateException("there are backups");
                };
        assertWaitsBecause("cannot create a cluster: there are backups", () -> {});

        firstData =
                staging -> {
                    try (LogKV store = LogKV.open(staging)) {
                        store.bucket(TestNode.BUCKET)
                                .put(TestNode.bytes("key"), TestNode.bytes("restored"));
                    }
                    return true;
                };
        try {
            nodes.forEach(this::start);
            TestNode.await(() -> starting.values().stream().noneMatch(Thread::isAlive));
            TestNode founder = nodes.getFirst();
            TestNode.await(() -> founder.replica(0) != null);

            assertThat(founder.get(0, "key")).isEqualTo(TestNode.bytes("restored"));
            assertThat(nodes.getLast().peers().self().cluster())
                    .isEqualTo(founder.peers().self().cluster());
            assertThat(founder.directory.resolve("node/restore")).doesNotExist();
        } finally {
            for (TestNode node : nodes) {
                wipe(node);
            }
        }
    }

    @Test
    void peer_thatIsAlone_foundsNothing() throws Exception {
        nodes = List.of(new TestNode(root));

        assertWaitsBecause("cannot create a cluster with only one address", () -> {});
    }

    @Test
    void peer_advertisedOtherwiseThanListed_recordsNeither() throws Exception {
        nodes = List.of(new TestNode(root));
        advertised = new NodeAddress("localhost", 1, 2);

        assertWaitsBecause("which differs from --advertise", () -> {});
    }

    @Test
    void peer_withoutThePasswordOfTheOthers_foundsNothing() throws Exception {
        nodes = List.of(new TestNode(root.resolve("a")), new TestNode(root.resolve("b")));
        nodes.getFirst().authenticatesClients = true;

        assertWaitsBecause("but this node does not", () -> {});
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void directories_ofANewOrOlderNode_arePrivate() throws Exception {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.leader(0);
            for (String name : List.of("node", "shards")) {
                Path directory = node.directory.resolve(name);
                var secret = PosixFilePermissions.fromString("rwx------");
                assertThat(Files.getPosixFilePermissions(directory)).isEqualTo(secret);
                node.close();
                Files.setPosixFilePermissions(
                        directory, PosixFilePermissions.fromString("rwxr-xr-x"));

                node.restart();

                assertThat(Files.getPosixFilePermissions(directory)).isEqualTo(secret);
            }
        }
    }

    @Test
    void start_interruptedWhileWaitingForPeers_releasesTheRaftPort() throws Exception {
        var node = new TestNode(root);
        var peers =
                new NodeSettings.Bootstrap(List.of(node.address), SHARDS, null, false, _ -> false);
        Thread test = Thread.currentThread();
        Logger log = Logger.getLogger(Problems.LOG.getName());
        log.setFilter(line -> {
            if (line.getMessage().contains("cannot create a cluster with only one address")) {
                test.interrupt();
            }
            return false;
        });
        try {
            for (int i = 0; i < Effort.of(10, 2_000); i++) {
                assertThatThrownBy(() -> node.start(peers)).hasMessageContaining("interrupted");

                assertThat(Thread.interrupted()).isTrue();
                new ServerSocket(node.address.raftPort(), 1, InetAddress.getLoopbackAddress())
                        .close();
            }
        } finally {
            log.setFilter(null);
        }
    }

    private void assertWaitsBecause(String reason, Runnable check) throws Exception {
        Logger log = Logger.getLogger(Problems.LOG.getName());
        var said = new CompletableFuture<Boolean>();
        log.setFilter(line -> !line.getMessage().contains(reason) || said.complete(true));
        try {
            nodes.forEach(this::start);
            TestNode.await(() -> said.isDone() || nodes.getFirst().isRunning());
            assertThat(clusters()).isEmpty();
            check.run();
        } finally {
            log.setFilter(null);
            for (TestNode node : nodes) {
                kill(node);
            }
        }
    }

    /** Shortens the founder's wait for requests. Returns false once there is a cluster. */
    private boolean skipListening() {
        if (nodes.stream().anyMatch(node -> has(node, "identity"))) {
            return false;
        }
        nodes.forEach(node -> node.skip(Duration.ofSeconds(10)));
        return true;
    }

    private void disturb(Random random) throws Exception {
        nodes.stream().filter(_ -> random.nextInt(4) > 0).forEach(this::start);
        for (int step = 0; step < STEPS; step++) {
            LockSupport.parkNanos(random.nextLong(STEP_MAX.toNanos()));
            skipListening();
            TestNode node = nodes.get(random.nextInt(nodes.size()));
            int action = random.nextInt(8);
            if (action < 2) {
                kill(node);
                boolean wipes = action == 0 && mayWipe(node);
                counts.merge(
                        (wipes ? "wiped " : "killed ")
                                + (NodeDirectory.identity(node.directory) == null
                                        ? "before"
                                        : "after")
                                + " it was a member",
                        1,
                        Integer::sum);
                if (wipes) {
                    wipe(node);
                }
            }
            if (action > 0 || random.nextBoolean()) {
                start(node);
            }
            assertThat(clusters()).hasSizeLessThan(2);
        }
    }

    /** No cluster survives the loss of two disks that it counts on. One that is left waits. */
    private boolean mayWipe(TestNode victim) {
        List<TestNode> others = nodes.stream().filter(node -> node != victim).toList();
        return others.stream()
                        .noneMatch(node ->
                                has(node, "draft") || has(node, "charter") || has(node, "identity"))
                || others.stream().allMatch(node -> has(node, "charter") && has(node, "identity"));
    }

    private static boolean has(TestNode node, String file) {
        return Files.exists(node.directory.resolve("node", file));
    }

    private void assertFormsOneCluster() throws IOException {
        awaitWhileAllStart(() ->
                nodes.stream()
                        .allMatch(
                                node -> node.isRunning() && isHealthy(node.cluster().topology())));
        assertThat(clusters()).hasSize(1);
        for (int shard = 0; shard < SHARDS; shard++) {
            int index = shard;
            TestNode.await(() ->
                    nodes.stream()
                            .anyMatch(node ->
                                    node.tryCommit(
                                            index, TestNode.put("key", TestNode.bytes("v"), -1))));
            TestNode.await(() -> nodes.stream().allMatch(node -> node.get(index, "key") != null));
            assertThat(
                            nodes.stream()
                                    .map(node -> node.shard(index).replicaStore().digest().hash())
                                    .distinct())
                    .hasSize(1);
        }
        assertThat(nodes).noneMatch(node -> node.ended.isDone());
    }

    /** Fails instead of waiting for a node whose start has failed. */
    private void awaitWhileAllStart(BooleanSupplier condition) {
        TestNode.await(() -> {
            assertThat(nodes).allMatch(node -> starting.get(node).isAlive() || node.isRunning());
            return condition.getAsBoolean();
        });
    }

    private boolean isHealthy(Topology topology) {
        return topology.members().size() == nodes.size()
                && topology.shards().stream()
                        .allMatch(shard ->
                                shard.isSettled()
                                        && shard.copies().stream()
                                                .allMatch(Topology.Copy::isCurrent));
    }

    private Set<UUID> clusters() throws IOException {
        var clusters = new HashSet<UUID>();
        for (TestNode node : nodes) {
            Identity identity = NodeDirectory.identity(node.directory);
            if (identity != null) {
                clusters.add(identity.cluster());
            }
        }
        return clusters;
    }

    private Predicate<Path> firstData = _ -> false;

    private void start(TestNode node) {
        List<NodeAddress> peers = nodes.stream().map(each -> each.address).toList();
        Runnable run =
                () -> {
                    try {
                        node.start(
                                new NodeSettings.Bootstrap(
                                        peers, SHARDS, advertised, advertised != null, firstData));
                    } catch (RuntimeException e) {
                        System.out.println("a start has ended: " + e);
                    }
                };
        starting.computeIfAbsent(node, _ -> Thread.ofPlatform().daemon().start(run));
    }

    private void kill(TestNode node) throws InterruptedException {
        Thread thread = starting.remove(node);
        if (thread != null) {
            thread.interrupt();
            thread.join();
            node.close();
        }
    }

    private void wipe(TestNode node) throws IOException, InterruptedException {
        kill(node);
        DurableFiles.deleteRecursively(node.directory);
    }
}
