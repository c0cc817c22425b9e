package dev.logkv.server.control.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.routing.Roles;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how node {@code b} presents topologies with failed, empty and changing nodes. */
class RolesTest {
    private static final String IDS = "abcde";

    @Test
    void nodes_thatLeadFollowOrHoldNothing_areMastersOnlyIfTheyLead() {
        assertThat(TopologyReplies.nodes(roles("abcde", "LFF--", "F-LF-", "LFF--")).lines())
                .containsExactly(
                        "a h:0@10 master - 0 0 4 connected 0-5461 10923-16383",
                        "b h:1@11 myself,slave a 0 0 4 connected",
                        "c h:2@12 master - 0 0 2 connected 5462-10922",
                        "d h:3@13 slave c 0 0 2 connected",
                        "e h:4@14 slave - 0 0 4 connected");
    }

    @Test
    void nodes_thatLackSomeOfAMastersShards_areNotItsReplicas() {
        assertThat(TopologyReplies.nodes(roles("abcde", "LFF--", "LF-F-")).lines())
                .map(line -> line.split(" ")[3])
                .containsExactly("-", "a", "-", "-", "-");
    }

    @Test
    void nodes_duringAnElection_giveTheSlotsToAReachableFollower() {
        Roles roles = roles("bcd", "DCFF-");

        assertThat(TopologyReplies.nodes(roles).lines())
                .contains(
                        "a h:0@10 slave,fail c 0 0 2 disconnected",
                        "c h:2@12 master - 0 0 2 connected 0-16383");
        assertThat(roles.topology().members().stream().filter(roles::isOnline).map(Member::id))
                .containsExactly("c", "d");
    }

    @Test
    void nodes_onAFollowerThatHasLostOnlyItsLeader_nameTheOtherFollower() {
        assertThat(TopologyReplies.nodes(roles("bc", "DFF--")).lines())
                .contains(
                        "b h:1@11 myself,slave c 0 0 2 connected",
                        "c h:2@12 master - 0 0 2 connected 0-16383");
    }

    @Test
    void nodes_onTheMinoritySide_sendClientsToTheOtherSide() {
        assertThat(TopologyReplies.nodes(roles("b", "DFD--")).lines())
                .contains(
                        "a h:0@10 master,fail - 0 0 2 disconnected 0-16383",
                        "b h:1@11 myself,slave a 0 0 2 connected");
    }

    @Test
    void info_withShardsWithoutALeader_failsOnlyIfNoneHasOne() {
        assertThat(TopologyReplies.info(roles("abc", "LFF--", "FFF--")))
                .contains("cluster_state:ok\r\n", "slots_ok:8192\r\n", "slots_fail:8192\r\n");
        assertThat(TopologyReplies.info(roles("abc", "FFF--"))).contains("cluster_state:fail\r\n");
    }

    /** A shard has a letter per member: Leader, Follower, Copying, Down, or a dash. */
    private static Roles roles(String reachable, String... layouts) {
        var members = new ArrayList<Member>();
        for (int i = 0; i < IDS.length(); i++) {
            String id = IDS.substring(i, i + 1);
            var address = new NodeAddress("h", i, 10 + i);
            members.add(
                    new Member(
                            id,
                            address,
                            reachable.contains(id),
                            false,
                            0,
                            0,
                            "",
                            false,
                            0,
                            List.of()));
        }
        var shards = new ArrayList<Shard>();
        for (String layout : layouts) {
            shards.add(shard(shards.size(), layouts.length, layout));
        }
        return new Roles(new Topology(new UUID(0, 0), 1, "b", members, shards, Map.of()));
    }

    private static Shard shard(int index, int count, String layout) {
        List<Role> roles = List.of(Role.LEADER, Role.FOLLOWER, Role.COPYING, Role.DOWN);
        var copies = new ArrayList<Copy>();
        for (int i = 0; i < layout.length(); i++) {
            int role = "LFCD".indexOf(layout.charAt(i));
            if (role >= 0) {
                copies.add(
                        new Copy(
                                IDS.substring(i, i + 1),
                                roles.get(role),
                                5,
                                0,
                                0,
                                0,
                                roles.get(role) == Topology.Role.LEADER
                                        || roles.get(role) == Topology.Role.FOLLOWER,
                                BackupState.UNKNOWN));
            }
        }
        int leader = layout.indexOf('L');
        return new Shard(
                index,
                Topology.firstSlot(index, count),
                Topology.firstSlot(index + 1, count) - 1,
                2,
                leader < 0 ? null : IDS.substring(leader, leader + 1),
                copies.stream().map(Copy::member).toList(),
                copies,
                true,
                Topology.Shard.NO_SPLIT);
    }
}
