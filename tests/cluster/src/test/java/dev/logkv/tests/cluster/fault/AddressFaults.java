package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.testkit.ClusterStatus;
import dev.logkv.tests.cluster.harness.Await;
import dev.logkv.tests.cluster.harness.Directories;
import dev.logkv.tests.cluster.harness.Host;
import dev.logkv.tests.cluster.harness.TestNode;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Addresses that lead to another node than the cluster expects, or to none. */
final class AddressFaults {
    private static final int UNUSED_PORT = 7100;

    private AddressFaults() {}

    /**
     * One or two nodes start before their volumes are mounted, and later on their real directories.
     * Writes must then resume without an operator.
     */
    static void emptyVolumes(Stage stage) {
        List<TestNode> replicas = stage.replicas(stage.anyShard());
        Collections.shuffle(replicas, stage.random());
        List<TestNode> nodes = replicas.subList(0, 1 + stage.random().nextInt(2));
        stage.note("SIGKILL " + nodes + ", and start on empty directories");
        nodes.forEach(TestNode::kill);
        nodes.forEach(AddressFaults::unmount);
        nodes.forEach(stage::launch);
        // A single node is admitted. Two would cost the shard its majority, and remain candidates.
        String file = nodes.size() == 1 ? "node/identity" : "node";
        nodes.forEach(
                node -> Await.until(() -> assertThat(node.directory().resolve(file)).exists()));
        stage.holdLonger();
        if (nodes.size() > 1) {
            stage.holdLonger();
        }

        stage.note("SIGKILL " + nodes + ", and start on the real directories");
        nodes.forEach(AddressFaults::mount);
        if (nodes.size() > 1) {
            stage.restart(nodes);
        } else {
            reinstate(stage, nodes.getFirst());
        }
    }

    /** A new node gets the address of a removed one, to which the others have had connections. */
    static void reuse(Stage stage) {
        TestNode node = stage.victim();
        MembershipFaults.remove(stage, node, false);
        node.wipe();
        stage.join(node);
    }

    /** While a member is down, a node of another cluster listens on its Raft port. */
    static void foreignNode(Stage stage) {
        TestNode node = stage.victim();
        stage.note("SIGKILL " + node + ", and found another cluster at its address");
        node.kill();
        unmount(node);
        // The clients must not find it.
        node.launch("init=" + stage.shards(), "port=" + UNUSED_PORT);
        stage.awaitProgress();
        Await.until(() -> assertThat(callForeign(node, "SET", "k", "v")).isEqualTo("+OK"));
        stage.outlastLonger();
        assertThat(ClusterStatus.parse(callForeign(node, "CLUSTER", "STATUS")).members())
                .hasSize(1);
        assertThat(callForeign(node, "DBSIZE")).isEqualTo(":1");
        mount(node);
        stage.restart(List.of(node));
    }

    /** A node asks to join with an address that is malformed, unreachable or a member's. */
    static void badJoin(Stage stage) {
        List<TestNode> members = stage.cluster().runningNodes();
        TestNode node = stage.cluster().newNode();
        Host host = node.host();
        String advertised =
                stage.pick(
                        List.of(
                                "db_4",
                                host.address() + "000",
                                Sandbox.UNUSED_ADDRESS,
                                stage.pick(members).host().address(),
                                host.address()));
        stage.note(node + " joins as " + advertised);
        if (advertised.equals(host.address())) {
            stage.note("drop requests to " + node);
            members.forEach(member -> stage.sandbox().dropRequests(member, node));
        }
        stage.sandbox().advertise(node, advertised);
        node.launchJoining(stage.pick(members));
        Await.until(() ->
                assertThat(!node.isRunning() || node.log().contains("cannot join yet"))
                        .as("%s is refused", node)
                        .isTrue());
        for (TestNode member : members) {
            assertThat(member.status().members()).hasSameSizeAs(members);
        }
        stage.cluster().discard(node);
        stage.sandbox().healNetwork();
    }

    /** Does what an operator would for a member that its empty twin has begun to replace. */
    private static void reinstate(Stage stage, TestNode node) {
        stage.launch(node);
        stage.awaitProgress();
        Await.until(() -> {
            if (node.isRunning()) {
                node.call("PING");
            }
        });
        MembershipFaults.keepOrRejoin(stage, node);
    }

    private static String callForeign(TestNode node, Object... command) {
        var address = new InetSocketAddress(node.host().address(), UNUSED_PORT);
        try (var connection = node.connect(address, Duration.ofSeconds(30))) {
            return connection.ask(command).toString();
        }
    }

    private static void unmount(TestNode node) {
        Directories.move(node.directory(), volume(node));
        node.noteDataLoss();
    }

    private static void mount(TestNode node) {
        node.wipe();
        Directories.move(volume(node), node.directory());
    }

    private static Path volume(TestNode node) {
        return node.directory().resolveSibling("volume");
    }
}
