package dev.logkv.server.control.cluster;

import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.health.Warning;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import java.util.Locale;
import java.util.Objects;

/**
 * The text of {@code CLUSTER STATUS}: each line has a record type, followed by {@code key=value}
 * fields. Programs parse it, so lines and fields may be added, but not changed. A warning line ends
 * with free text.
 */
final class ClusterStatus {
    private final StringBuilder text = new StringBuilder();

    private ClusterStatus() {}

    static String of(Topology topology) {
        var status = new ClusterStatus();
        var diagnosis = new Diagnosis(topology);
        status.line(
                "cluster id=%s version=%d self=%s shards=%d health=%s ready=%d",
                topology.clusterId(),
                topology.version(),
                topology.self(),
                topology.shards().size(),
                diagnosis.verdict().label(),
                diagnosis.whyNotReady(topology.self()) == null ? 1 : 0);
        topology.members().forEach(status::member);
        topology.shards().forEach(status::shard);
        for (Warning warning : diagnosis.warnings()) {
            status.line("warning kind=%s %s", warning.kind().label(), warning.text());
        }
        return status.text.toString();
    }

    private void member(Member member) {
        line(
                "member id=%s host=%s port=%d raft_port=%d reachable=%d leaving=%d headroom_bytes=%d clock_offset_ms=%d zone=%s stopping=%d fsync_ms=%d unreached=%s",
                member.id(),
                member.address().host(),
                member.address().port(),
                member.address().raftPort(),
                member.isReachable() ? 1 : 0,
                member.isLeaving() ? 1 : 0,
                member.headroomBytes(),
                member.clockOffsetMillis(),
                member.zone(),
                member.isStopping() ? 1 : 0,
                member.fsyncMillis(),
                String.join(",", member.unreached()));
    }

    private void shard(Shard shard) {
        line(
                "shard index=%d first_slot=%d last_slot=%d term=%d leader=%s settled=%d assigned=%s%s",
                shard.index(),
                shard.firstSlot(),
                shard.lastSlot(),
                shard.term(),
                Objects.requireNonNullElse(shard.leader(), "-"),
                shard.isSettled() ? 1 : 0,
                String.join(",", shard.assigned()),
                shard.isSplitting() ? " split_progress=" + shard.splitProgress() : "");
        for (Copy copy : shard.copies()) {
            line(
                    "copy shard=%d member=%s role=%s applied=%d lag=%d bytes=%d snapshot_bytes=%d current=%d backup=%s",
                    shard.index(),
                    copy.member(),
                    Text.label(copy.role()),
                    copy.appliedIndex(),
                    copy.lag(),
                    copy.bytes(),
                    copy.snapshotBytes(),
                    copy.isCurrent() ? 1 : 0,
                    Text.label(copy.backup()));
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the module does not depend on the annotation
    private void line(String format, Object... values) {
        text.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
