package dev.logkv.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the replica "self" takes the backup of its shard over from "writer". */
class BackupDutyTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Map<String, Topology.Copy> copies = new TreeMap<>();
    private final UUID writer = duty("writer", OptionalInt.empty()).node();
    private BackupDuty duty = duty("self", OptionalInt.empty());
    private String leader = "self";
    private long completeMillis = 1;

    BackupDutyTest() {
        set("self", BackupState.STANDBY, true);
        set("third", BackupState.STANDBY, true);
        set("writer", BackupState.ACTIVE, true);
    }

    @ParameterizedTest
    @CsvSource({
        "ACTIVE, false, 1, 0, 10",
        "ACTIVE, false, 1000, 0, 100",
        "ACTIVE, false, 100000, 0, 600",
        "UNKNOWN, false, 1000, 0, 100",
        "UNABLE, true, 1000, 0, 100",
        "WAITING, false, 1000, 0, 100",
        "OFF, false, 100000, 0, 10",
        "OFF, true, 100000, 0, 10",
        "WAITING, true, 100000, 0, 10",
        "STANDBY, true, 100000, 0, 10",
        "UNKNOWN, false, 100000, 1, 10"
    })
    void replaces_aWriterThatStops_afterTheTimeOfAnUpload_unlessItDeclines(
            BackupState state, boolean isCurrent, long mebibytes, long snapshotBytes, int seconds) {
        assertThat(replacesAfter(1_000)).isFalse();
        copies.put(
                "writer",
                new Topology.Copy(
                        "writer",
                        Topology.Role.FOLLOWER,
                        0,
                        0,
                        mebibytes << 20,
                        snapshotBytes,
                        isCurrent,
                        state));

        assertThat(replacesAfter(seconds - 1)).isFalse();
        assertThat(duty.idleTime()).isEqualTo(Duration.ofSeconds(seconds - 1));
        assertThat(replacesAfter(1)).isTrue();
        set("self", BackupState.BEHIND, true);
        assertThat(replacesAfter(1)).as("while it claims the repository").isTrue();
    }

    @ParameterizedTest
    @CsvSource({"ACTIVE", "BEHIND", "UNKNOWN"})
    void replaces_aWriterThatWorks_never(BackupState state) {
        set("writer", state, true);
        assertThat(replacesAfter(1_000)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "STANDBY, false",
        "BEHIND, false",
        "WAITING, true",
        "UNABLE, true",
        "OFF, true",
        "UNKNOWN, true"
    })
    void replaces_asAFollower_onlyIfTheLeaderWillNot(BackupState ofLeader, boolean replaces) {
        leader = "third";
        set("third", ofLeader, true);
        set("writer", BackupState.OFF, true);
        assertThat(replacesAfter(60)).isEqualTo(replaces);
    }

    @Test
    void replaces_withoutALeader_waits() {
        assertThat(replacesAfter(1)).isFalse();
        leader = null;
        set("self", BackupState.STANDBY, false);
        set("writer", BackupState.ACTIVE, false);
        assertThat(replacesAfter(1_000)).isFalse();
        assertThat(duty.staleness()).isEqualTo(Duration.ofSeconds(1_000));

        leader = "self";
        set("self", BackupState.STANDBY, true);
        assertThat(replacesAfter(9)).isFalse();
    }

    @Test
    void staleness_withoutAProofOfCompleteness_grows() {
        completeMillis = 5_000;
        observe(1);
        completeMillis = 0;
        observe(7);

        assertThat(duty.staleness()).isEqualTo(Duration.ofSeconds(7));
        assertThat(duty.completeUntil()).isEqualTo(Instant.ofEpochMilli(5_000));
    }

    @Test
    void replaces_afterAnOutageOfTheRepository_letsTheWriterTryFirst() {
        set("writer", BackupState.UNABLE, true);
        set("self", BackupState.UNABLE, true);
        assertThat(replacesAfter(1_000)).isFalse();

        set("self", BackupState.STANDBY, true);
        assertThat(replacesAfter(9)).isFalse();
        assertThat(replacesAfter(1)).isTrue();
    }

    @Test
    void replaces_whileTheLeadersTakeoversKeepFailing_betweenTwoOfThem() {
        leader = "third";
        set("writer", BackupState.ACTIVE, false);
        assertThat(replacesAfter(10)).isFalse();
        set("third", BackupState.BEHIND, true);
        assertThat(replacesAfter(5)).isFalse();

        set("third", BackupState.UNABLE, true);

        assertThat(replacesAfter(1)).isTrue();
    }

    @Test
    void replaces_aWriterThatHasNoReplica_atOnce() {
        copies.remove("writer");
        assertThat(replacesAfter(1)).isTrue();
    }

    @Test
    void replaces_inAnEmptyRepository_unlessOthersHaveABackup() {
        set("self", BackupState.WAITING, true);
        set("writer", BackupState.WAITING, true);
        observe(60);
        assertThat(duty.replaces(null)).isFalse();

        set("third", BackupState.WAITING, true);
        observe(1);
        assertThat(duty.replaces(null)).isTrue();
        set("self", BackupState.UNABLE, true);
        observe(1);
        assertThat(duty.replaces(null)).as("after a refusal").isTrue();
    }

    @Test
    void replaces_afterASplit_prefersTheParentsWriterToTheLeader() {
        List.of("self", "third", "writer").forEach(id -> set(id, BackupState.WAITING, true));
        duty = duty("self", OptionalInt.of(3));
        duty.observe(topology("self"), true);
        assertThat(duty.replaces(null)).isTrue();

        observe(9);
        assertThat(duty.replaces(null)).isFalse();
        observe(1);
        assertThat(duty.replaces(null)).isTrue();
    }

    private BackupDuty duty(String self, OptionalInt parent) {
        return new BackupDuty(
                0,
                () -> 1,
                () -> completeMillis,
                SlotRange.ALL,
                parent,
                topology(self),
                nanos::get);
    }

    private Topology topology(String self) {
        var shard =
                new Topology.Shard(
                        0,
                        0,
                        16_383,
                        1,
                        leader,
                        List.of(),
                        List.copyOf(copies.values()),
                        true,
                        Topology.Shard.NO_SPLIT);
        return new Topology(new UUID(1, 1), 1, self, List.of(), List.of(shard), Map.of());
    }

    private void set(String id, BackupState state, boolean isCurrent) {
        copies.put(id, new Topology.Copy(id, Topology.Role.FOLLOWER, 0, 0, 0, 0, isCurrent, state));
    }

    private void observe(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos.addAndGet(1_000_000_000);
            duty.observe(topology("self"), false);
        }
    }

    private boolean replacesAfter(int seconds) {
        duty.replaces(writer);
        observe(seconds);
        return duty.replaces(writer);
    }
}
