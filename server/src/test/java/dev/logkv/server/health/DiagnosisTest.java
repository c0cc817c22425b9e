package dev.logkv.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.health.Warning.Kind;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Starts from a healthy shard on a, b and c, with d as a spare node. */
class DiagnosisTest {
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, Copy> copies = new TreeMap<>();
    private List<String> assigned = List.of("a", "b", "c");
    private String leader = "a";

    DiagnosisTest() {
        List.of("a", "b", "c", "d").forEach(id -> setMember(id, "", false, 0));
        assigned.forEach(id -> setCopy(id, id.equals(leader) ? Role.LEADER : Role.FOLLOWER, true));
    }

    @Test
    void follower_withoutLagButWithoutProof_isNotReady() {
        assertFinds("abcd");
        setCopy("b", Role.FOLLOWER, false);
        assertFinds("acd", Kind.BEHIND, Kind.REPLICAS);
    }

    @Test
    void disk_thatIsSlow_stillCounts_butNotOneThatHangs() {
        setMember("a", "", false, 500);
        assertFinds("abcd", Kind.DISK);
        setMember("a", "", false, 5_000);
        assertFinds("bcd", Kind.DISK, Kind.REPLICAS);
    }

    @Test
    void node_thatIsStopping_noLongerCounts() {
        setMember("c", "", true, 0);
        assertFinds("abd", Kind.STOPPING, Kind.REPLICAS);
    }

    @Test
    void link_betweenFollowers_isNeededForHealth() {
        setMember("b", "", false, 0, "c", "a former member");
        assertFinds("abcd", Kind.LINK);
    }

    @Test
    void move_isHealthyOnceTheNewReplicaVotes() {
        assigned = List.of("a", "b", "d");
        for (Role role : List.of(Role.DOWN, Role.COPYING, Role.LEARNER)) {
            setCopy("d", role, role == Role.LEARNER);
            assertFinds("abc", Kind.BEHIND);
        }
        setCopy("d", Role.FOLLOWER, true);
        setCopy("c", Role.FOLLOWER, false); // of four voters, three are a bare majority
        assertFinds("abd", Kind.BEHIND);
        setCopy("c", Role.LEARNER, false);
        assertFinds("abcd");
    }

    @Test
    void shard_thatIsAboutToLoseAVoter_isDegraded() {
        assigned = List.of("a", "b");
        assertFinds("abcd", Kind.REPLICAS);
    }

    @Test
    void zone_isSharedOnlyByAssignedNodesThatHaveOne() {
        setMember("a", "x", false, 0);
        setMember("d", "x", false, 0);
        assertFinds("abcd");
        setMember("b", "x", false, 0);
        assertFinds("abcd", Kind.ZONE);
    }

    @Test
    void cluster_withoutALeader_hasNoReadyNode() {
        leader = null;
        assertFinds("", Kind.LEADER);
    }

    @Test
    void backup_ofAClusterThatHasOne_needsAnActiveReplica() {
        assigned.forEach(id -> setBackup(id, BackupState.OFF, true));
        assertFinds("abcd");
        for (String state : List.of("unable", "waiting", "standby", "behind")) {
            setBackup("b", BackupState.of(state), true);
            assertFinds("abcd", Kind.BACKUP);
        }
        setBackup("b", BackupState.ACTIVE, true);
        assertFinds("abcd");
        setBackup("b", BackupState.ACTIVE, false);
        assertFinds("acd", Kind.BEHIND, Kind.REPLICAS, Kind.BACKUP);
        setBackup("c", BackupState.UNKNOWN, true); // an earlier release, which may be the writer
        assertFinds("acd", Kind.BEHIND, Kind.REPLICAS);
    }

    private void setBackup(String id, BackupState state, boolean isCurrent) {
        copies.put(id, new Copy(id, copies.get(id).role(), 7, 0, 0, 0, isCurrent, state));
    }

    private void assertFinds(String ready, Kind... kinds) {
        var shard =
                new Shard(
                        0,
                        0,
                        16_383,
                        1,
                        leader,
                        assigned,
                        List.copyOf(copies.values()),
                        true,
                        Shard.NO_SPLIT);
        var diagnosis = new Diagnosis(List.copyOf(members.values()), List.of(shard));
        assertThat(diagnosis.warnings()).map(Warning::kind).containsExactly(kinds);
        assertThat(diagnosis.verdict() == Diagnosis.Verdict.HEALTHY)
                .isEqualTo(kinds.length == 0 || kinds[0] == Kind.BACKUP);
        assertThat(
                        members.keySet().stream()
                                .filter(id -> diagnosis.whyNotReady(id) == null)
                                .reduce("", String::concat))
                .isEqualTo(ready);
    }

    private void setMember(
            String id, String zone, boolean isStopping, long fsyncMillis, String... unreached) {
        members.put(
                id,
                new Member(
                        id,
                        new NodeAddress(id, 1, 2),
                        true,
                        false,
                        1L << 40,
                        0,
                        zone,
                        isStopping,
                        fsyncMillis,
                        List.of(unreached)));
    }

    private void setCopy(String id, Role role, boolean isCurrent) {
        copies.put(id, new Copy(id, role, 7, 0, 0, 0, isCurrent, BackupState.UNKNOWN));
    }
}
