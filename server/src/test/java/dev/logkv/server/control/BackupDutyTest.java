package dev.logkv.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a replica takes the backup of its shard over. */
class BackupDutyTest {
    private static final UUID OTHER = duty("other", OptionalInt.empty(), new AtomicLong()).node();

    private final AtomicLong nanos = new AtomicLong();

    private static BackupDuty duty(String self, OptionalInt parent, AtomicLong nanos) {
        return new BackupDuty(
                0, () -> 1, SlotRange.ALL, parent, topology(self, null, 0, true), nanos::get);
    }

    private static Topology topology(
            String self, String leader, long bytes, boolean isOtherCurrent) {
        List<Topology.Copy> copies =
                List.of(
                        new Topology.Copy(
                                "self", Topology.Role.FOLLOWER, 0, 0, bytes, 0, leader != null),
                        new Topology.Copy(
                                "other", Topology.Role.FOLLOWER, 0, 0, bytes, 0, isOtherCurrent));
        return new Topology(
                new UUID(1, 1),
                1,
                self,
                List.of(),
                List.of(new Topology.Shard(0, 0, 16_383, 1, leader, List.of(), copies, true)),
                Map.of());
    }

    private void observe(
            BackupDuty duty, int seconds, String leader, long bytes, boolean isOtherCurrent) {
        for (int i = 0; i < seconds; i++) {
            nanos.addAndGet(1_000_000_000);
            duty.observe(topology("self", leader, bytes, isOtherCurrent), false);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 10", "1000, 100", "100000, 600"})
    void replaces_aWriterThatIsBehind_afterAboutTheTimeOfAnUpload(long mebibytes, int seconds) {
        BackupDuty duty = duty("self", OptionalInt.empty(), nanos);
        observe(duty, 1_000, "self", mebibytes << 20, true);
        observe(duty, 1_000, null, mebibytes << 20, false);
        assertThat(duty.staleness()).isEqualTo(Duration.ofSeconds(1_000));

        observe(duty, seconds - 1, "self", mebibytes << 20, false);
        assertThat(duty.lapses()).isOne();
        assertThat(duty.replaces(OTHER)).isFalse();
        assertThat(duty.writersLag()).contains(Duration.ofSeconds(seconds - 1));
        observe(duty, 1, "self", mebibytes << 20, false);
        assertThat(duty.replaces(OTHER)).isTrue();
        observe(duty, 1, "third", mebibytes << 20, false);
        assertThat(duty.replaces(OTHER)).as("as a follower").isFalse();
    }

    @Test
    void replaces_aWriterThatIsUnknownOrHasNoReplica_atOnce() {
        BackupDuty duty = duty("self", OptionalInt.empty(), nanos);
        observe(duty, 1, "self", 0, true);

        assertThat(duty.replaces(null)).isTrue();
        assertThat(duty.replaces(new UUID(7, 7))).isTrue();
    }

    @Test
    void replaces_afterASplit_prefersTheParentsWriterToTheLeader() {
        BackupDuty duty = duty("self", OptionalInt.of(3), nanos);
        duty.observe(topology("self", "other", 0, true), true);
        assertThat(duty.replaces(null)).isTrue();

        observe(duty, 9, "self", 0, true);
        assertThat(duty.replaces(null)).isFalse();
        observe(duty, 1, "self", 0, true);
        assertThat(duty.replaces(null)).isTrue();
    }
}
