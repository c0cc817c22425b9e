package dev.logkv.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Planner;
import dev.logkv.cluster.raft.PeerNetwork;
import dev.logkv.server.spi.NodeAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that nothing which a peer says, or is, stops a node or weakens its cluster. */
@Tag("slow")
class BadPeerTest {
    @TempDir Path root;

    @Test
    void join_addressThatDoesNotLeadToTheNode_isRefused() {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.leader(0);
            NodeAddress unused = new TestNode(root).address;

            assertRefused(
                    node, new NodeAddress("db_4", 1, 2), Encoder.FORMAT, "cannot connect to db_4");
            assertRefused(node, unused, Encoder.FORMAT, "cannot reach the joining node");
            assertRefused(node, node.address, Encoder.FORMAT, "has the address");
            assertRefused(node, new NodeAddress("127.0.0.1", 0, 2), Encoder.FORMAT, "malformed");
            assertRefused(node, unused, 1, "earlier release");
            assertThat(node.view().placement().members()).hasSize(1);
        }
    }

    @Test
    void restart_storedPlacementHasAnUnusableAddress_servesAndIgnoresInvalidOnes() {
        try (var cluster = new TestCluster(root, 1)) {
            TestNode node = cluster.leader(0);
            var planner = new Planner(node.view().placement(), _ -> true);
            planner.join("other", new NodeAddress("db_4", 1, 2), "");
            Placement stored = planner.result();
            node.cluster().applyPlacement(stored);
            node.close();
            node.restart();

            node.cluster()
                    .applyPlacement(
                            new Placement(
                                    stored.cluster(),
                                    9,
                                    stored.members(),
                                    List.of(List.of()),
                                    Map.of()));
            node.cluster()
                    .applyPlacement(
                            new Placement(
                                    stored.cluster(), 9, stored.members(), List.of(), Map.of()));
            cluster.put(0, "key", "v");

            assertThat(node.view().placement()).isEqualTo(stored);
            assertThat(node.cluster().topology().member("other").isReachable()).isFalse();
        }
    }

    private static void assertRefused(
            TestNode member, NodeAddress address, int format, String reason) {
        Encoder request =
                new Encoder()
                        .putString(Identity.newId())
                        .putAddress(address)
                        .putByte(format)
                        .putBoolean(true)
                        .putString("");
        assertThatThrownBy(() ->
                        member.peers()
                                .network()
                                .call(member.address.forNodes(), PeerNetwork.Method.JOIN, request))
                .hasMessageContaining(reason);
    }
}
