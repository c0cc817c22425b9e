package dev.logkv.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cluster.base.Identity;
import dev.logkv.server.spi.NodeAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the assignment of replicas and leaders to members. */
@Tag("slow")
@Tag("portable")
class PlannerTest {
    private final Set<String> down = new HashSet<>();
    private Placement placement;

    @Test
    void join_upToThreeNodes_assignsEveryShardAndSpreadsTheLeaders() {
        grow(6, 3);

        assertThat(placement.replicas()).allMatch(assigned -> Set.copyOf(assigned).size() == 3);
        assertThat(leaderCounts()).containsExactly(2L, 2L, 2L);
    }

    @Test
    void join_fourthNode_movesNothing() {
        grow(6, 3);
        List<List<String>> before = placement.replicas();

        apply(planner -> planner.join("n3", address(3), ""));

        assertThat(placement.replicas()).isEqualTo(before);
    }

    @Test
    void join_atAMembersAddress_replacesItOnlyIfItIsDown() {
        grow(2, 3);
        assertThatThrownBy(() -> apply(planner -> planner.join("new", address(1), "")))
                .hasMessageContaining("is running");

        down.add("n1");
        apply(planner -> planner.join("new", address(1), ""));

        assertThat(placement.member("n1").isLeaving()).isTrue();
        assertThat(placement.replicas())
                .allMatch(assigned -> Set.copyOf(assigned).equals(Set.of("n0", "n2", "new")));
    }

    @Test
    void join_repeated_keepsTheVersion() {
        grow(1, 2);
        long version = placement.version();

        apply(planner -> planner.join("n1", address(1), ""));

        assertThat(placement.version()).isEqualTo(version);
    }

    @Test
    @Tag("long")
    void rebalance_anySize_endsWithCountsThatDifferByAtMostOne() {
        for (int shards : List.of(1, 2, 6, 7, 32)) {
            for (int nodes : List.of(1, 2, 4, 5, 11, 40)) {
                grow(shards, nodes);
                int replicaMoves = 0;
                for (long version = 0; version != placement.version(); ) {
                    Placement before = placement;
                    version = before.version();
                    apply(Planner::rebalance);
                    replicaMoves += counts(before, List::contains).equals(replicaCounts()) ? 0 : 1;
                }

                assertThat(Collections.max(replicaCounts()) - Collections.min(replicaCounts()))
                        .isLessThanOrEqualTo(1);
                assertThat(Collections.max(leaderCounts())).isEqualTo(Math.ceilDiv(shards, nodes));
                assertThat(placement.replicas())
                        .allMatch(assigned -> Set.copyOf(assigned).size() == Math.min(nodes, 3));
                // Only the replicas that the later nodes hold in the end were copied.
                assertThat(replicaMoves)
                        .isEqualTo(
                                replicaCounts().stream().skip(3).mapToLong(count -> count).sum());
            }
        }
    }

    @Test
    void rebalance_memberIsDown_isRefused() {
        grow(6, 4);
        down.add("n3");

        assertThatThrownBy(() -> apply(Planner::rebalance)).hasMessageContaining("is unreachable");
    }

    @Test
    void remove_member_reassignsItsReplicasToRunningNodes() {
        grow(4, 5);
        down.add("n3");

        apply(planner -> planner.remove("n0"));

        assertThat(placement.member("n0").isLeaving()).isTrue();
        assertThat(placement.replicas())
                .allMatch(assigned -> Set.copyOf(assigned).equals(Set.of("n1", "n2", "n4")));
    }

    @Test
    void remove_leavingNoMajority_isRefused() {
        grow(1, 3);
        down.add("n2");
        assertThatThrownBy(() -> apply(planner -> planner.remove("n1")))
                .hasMessageContaining("no majority");

        grow(1, 1);
        assertThatThrownBy(() -> apply(planner -> planner.remove("n0")))
                .hasMessageContaining("no majority");
    }

    @Test
    void change_shardWithoutAMajority_keepsItsMembers() {
        grow(1, 5);
        down.addAll(List.of("n1", "n2"));

        assertThatThrownBy(() -> apply(planner -> planner.join("new", address(1), "")))
                .hasMessageContaining("may need the vote of host1");
        assertThatThrownBy(() -> apply(planner -> planner.remove("n2")))
                .hasMessageContaining("may need the vote of host2");
        assertThat(
                        new Planner(placement, id -> !down.contains(id))
                                .repair(down::contains, _ -> 100, _ -> 1))
                .isNull();
    }

    @Test
    void cancelRemoval_successorDoesNotVoteYet_restoresOnlyThoseReplicas() {
        grow(2, 4);
        apply(planner -> planner.remove("n1"));
        List<List<String>> voters = List.of(List.of("n0", "n1", "n2"), List.of("n0", "n2", "n3"));

        var planner = new Planner(placement, _ -> true, voters::get);
        planner.cancelRemoval("n1");

        assertThat(planner.result().member("n1").isLeaving()).isFalse();
        assertThat(planner.result().replicas())
                .map(Set::copyOf)
                .isEqualTo(voters.stream().map(Set::copyOf).toList());
    }

    @Test
    void cancelRemoval_replacedMemberIsBack_displacesItsSuccessor() {
        grow(1, 3);
        down.add("n1");
        apply(planner -> planner.join("new", address(1), ""));
        down.clear();
        down.add("new");

        apply(planner -> planner.cancelRemoval("n1"));

        assertThat(placement.replicas().getFirst()).containsExactlyInAnyOrder("n0", "n1", "n2");
        assertThat(placement.member("new").isLeaving()).isTrue();
    }

    @Test
    void repair_lostMember_needsASpareAndNoCopyInProgress() {
        grow(2, 3);
        down.add("n1");
        assertThat(
                        new Planner(placement, id -> !down.contains(id))
                                .repair(down::contains, _ -> 100, _ -> 1))
                .isNull();
        apply(planner -> planner.join("n3", address(3), ""));
        assertThat(
                        new Planner(placement, id -> !down.contains(id), _ -> List.of("n0"))
                                .repair(down::contains, _ -> 100, _ -> 1))
                .isNull();

        apply(planner -> planner.repair(down::contains, _ -> 100, _ -> 1));

        assertThat(placement.replicas()).map(Set::copyOf).containsOnly(Set.of("n0", "n2", "n3"));
        assertThat(placement.member("n1").isLeaving()).isFalse();
    }

    @Test
    void repair_sparesWithLittleRoom_getOnlyWhatFits() {
        grow(2, 5);
        down.add("n1");

        apply(planner -> planner.repair(down::contains, id -> id.equals("n3") ? 0 : 15, _ -> 10));

        assertThat(placement.replicas())
                .map(Set::copyOf)
                .containsExactly(Set.of("n0", "n2", "n4"), Set.of("n0", "n1", "n2"));
    }

    @Test
    void zones_ofAnyLayout_areKeptApartByRebalancingAndRemoval() {
        var random = new Random(1);
        for (int round = 0; round < 40; round++) {
            int nodes = 4 + random.nextInt(6);
            grow(1 + random.nextInt(9), nodes);
            for (int i = 0; i < nodes; i++) {
                String id = "n" + i;
                String zone = "z" + random.nextInt(4);
                apply(planner -> planner.setZone(id, zone));
            }
            for (long version = 0; version != placement.version(); apply(Planner::rebalance)) {
                version = placement.version();
            }
            assertZonesApart();

            String removed = "n" + random.nextInt(nodes);
            apply(planner -> planner.remove(removed));
            apply(planner -> planner.forget(removed));
            assertZonesApart();
            assertThat(placement.zone(removed)).isEmpty();
        }
    }

    @Test
    void preferLeader_onlyShard_givesItAPreferredLeader() {
        grow(1, 4);
        assertThat(placement.preferredLeader(0)).isNull();
        assertThatThrownBy(() -> apply(planner -> planner.preferLeader(0, "n3")))
                .hasMessageContaining("no running replica");
        assertThatThrownBy(() -> apply(planner -> planner.preferLeader(1, "n2")))
                .hasMessageContaining("no shard 1");

        apply(planner -> planner.preferLeader(0, "n2"));

        assertThat(placement.preferredLeader(0)).isEqualTo("n2");
    }

    @Test
    void rebalance_oneLargeShard_givesItsNodesNoOthers() {
        grow(6, 6);
        var planner =
                new Planner(placement, _ -> true).weighing(shard -> (shard == 0 ? 10L : 1L) << 30);
        for (int moves = 0; planner.rebalance() != null; moves++) {
            assertThat(moves).isLessThan(50);
        }
        placement = planner.result();

        assertThat(replicaCounts()).containsExactlyInAnyOrder(1L, 1L, 1L, 5L, 5L, 5L);
    }

    @Test
    void recordSplit_repeated_addsOneShardAndKeepsTheOthersSlots() {
        grow(2, 3);
        Placement before = placement;
        apply(planner -> planner.recordSplit(0, 4095, "n2"));
        apply(planner -> planner.recordSplit(0, 4095, "n2"));

        assertThat(
                        IntStream.range(0, placement.replicas().size())
                                .mapToObj(placement::slots)
                                .map(Object::toString))
                .containsExactly("0-4095", "8192-16383", "4096-8191");
        assertThat(placement.preferredLeader(2)).isEqualTo("n2");
        assertThat(before.fits(placement)).isTrue();
        apply(planner -> planner.configure("slots of 2", "4097-8191"));
        assertThat(before.fits(placement)).isFalse();
    }

    private void assertZonesApart() {
        long zones =
                placement.members().stream()
                        .map(member -> placement.zone(member.id()))
                        .distinct()
                        .count();
        assertThat(placement.replicas())
                .as("%s", placement)
                .allMatch(assigned ->
                        assigned.stream().map(placement::zone).distinct().count()
                                == Math.min(3, zones));
    }

    private void grow(int shards, int nodes) {
        placement =
                Placement.ofFounder(
                        new Identity(new UUID(1, 2), "n0", address(0)), shards, Map.of());
        IntStream.range(1, nodes)
                .forEach(i -> apply(planner -> planner.join("n" + i, address(i), "")));
    }

    private void apply(Consumer<Planner> change) {
        var planner = new Planner(placement, id -> !down.contains(id));
        change.accept(planner);
        placement = Placement.decode(planner.result().encode());
    }

    private List<Long> replicaCounts() {
        return counts(placement, List::contains);
    }

    private List<Long> leaderCounts() {
        return counts(placement, (assigned, id) -> assigned.getFirst().equals(id));
    }

    private static List<Long> counts(
            Placement placement, java.util.function.BiPredicate<List<String>, String> counts) {
        return placement.members().stream()
                .map(member ->
                        placement.replicas().stream()
                                .filter(assigned -> counts.test(assigned, member.id()))
                                .count())
                .toList();
    }

    private static NodeAddress address(int node) {
        return new NodeAddress("host" + node, 6379, 16_379);
    }
}
