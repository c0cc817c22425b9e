package dev.logkv.cluster.node;

import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.placement.Reports;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Combines the placement, the reports and this node's own Raft state into a {@link Topology}. */
final class TopologyView {
    private final ClusterView view;
    private final IntFunction<@Nullable ShardReplica> replicas;
    private final Placement placement;
    private final Reports reports;

    private TopologyView(ClusterView view, IntFunction<@Nullable ShardReplica> replicas) {
        this.view = view;
        this.replicas = replicas;
        placement = view.placement();
        reports = view.reports();
    }

    static Topology of(ClusterView view, IntFunction<@Nullable ShardReplica> replicas) {
        var combined = new TopologyView(view, replicas);
        Placement placement = combined.placement;
        return new Topology(
                placement.cluster(),
                placement.version(),
                view.id(),
                placement.members().stream().map(combined::member).toList(),
                IntStream.range(0, placement.replicas().size()).mapToObj(combined::shard).toList(),
                placement.settings());
    }

    /** Returns a copy of a topology with every replica marked as not up to date. */
    static Topology withoutProofs(Topology old) {
        return new Topology(
                old.clusterId(),
                old.version(),
                old.self(),
                old.members(),
                old.shards().stream().map(TopologyView::withoutProofs).toList(),
                old.settings());
    }

    private static Topology.Shard withoutProofs(Topology.Shard old) {
        return new Topology.Shard(
                old.index(),
                old.firstSlot(),
                old.lastSlot(),
                old.term(),
                old.leader(),
                old.assigned(),
                old.copies().stream().map(TopologyView::withoutProof).toList(),
                old.isSettled(),
                old.splitProgress());
    }

    private static Topology.Copy withoutProof(Topology.Copy old) {
        return new Topology.Copy(
                old.member(),
                old.role(),
                old.appliedIndex(),
                old.lag(),
                old.bytes(),
                old.snapshotBytes(),
                false,
                old.backup());
    }

    private Topology.Member member(Placement.Member member) {
        Report report = reports.last(member.id());
        return new Topology.Member(
                member.id(),
                member.address(),
                reports.isReachable(member.id()),
                member.isLeaving(),
                report == null ? 0 : report.headroomBytes(),
                view.clocks().offsetMillis(member.id()),
                placement.zone(member.id()),
                report != null && report.details().isStopping(),
                reports.fsyncMillis(member.id()),
                report == null ? List.of() : report.details().unreached());
    }

    private Topology.Shard shard(int index) {
        Reports.Leader reported = reports.leader(index);
        Report.Copy own = reports.copy(view.id(), index);
        Report.Copy best = reported == null ? own : reported.copy();
        String leader = reported == null ? null : reported.id();
        ShardReplica replica = replicas.apply(index);
        if (own != null
                && replica != null
                && (reports.works(view.id()) || view.id().equals(leader))
                && own.configuration().voters().contains(view.id())
                && (best == null || own.term() >= best.term())) {
            // Prefer the local voter's view of the leader. Unless its disk hangs, it notices a lost
            // or new leader before the reports do.
            String known = replica.group().leader();
            leader = known == null || (known.equals(view.id()) && !own.leads()) ? null : known;
        }
        List<String> assigned = placement.replicas().get(index);
        Report.Configuration configuration =
                best == null ? Report.Configuration.UNKNOWN : best.configuration();
        List<Topology.Copy> copies = copies(index, leader, best, configuration);
        String preferred = placement.preferredLeader(index);
        Optional<Report.Split> split =
                Optional.ofNullable(leader)
                        .map(reports::recent)
                        .flatMap(report -> report.split(placement.shard(index)));
        SlotRange slots = placement.slots(index);
        return new Topology.Shard(
                index,
                slots.first(),
                slots.last(),
                Math.max(own == null ? 0 : own.term(), best == null ? 0 : best.term()),
                placement.member(leader) == null ? null : leader,
                assigned,
                copies,
                reported != null
                        && reported.id().equals(leader)
                        && split.isEmpty()
                        && configuration.isStable()
                        && Set.copyOf(configuration.voters()).equals(Set.copyOf(assigned))
                        && (preferred == null
                                || preferred.equals(leader)
                                || !canLead(preferred, index)),
                split.map(Report.Split::progress).orElse(Topology.Shard.NO_SPLIT));
    }

    private boolean canLead(String id, int shard) {
        Report report = reports.recent(id);
        Report.Copy copy = reports.copy(id, shard);
        return report != null
                && report.mayLead()
                && reports.isReachable(id)
                && copy != null
                && copy.isRunning();
    }

    private List<Topology.Copy> copies(
            int shard,
            @Nullable String leader,
            Report.@Nullable Copy best,
            Report.Configuration configuration) {
        var copies = new ArrayList<Topology.Copy>();
        for (Placement.Member member : placement.members()) {
            String id = member.id();
            Report report = reports.last(id);
            Report.Copy last = report == null ? null : report.copy(shard);
            Report.Copy copy = reports.copy(id, shard);
            boolean votes = configuration.voters().contains(id);
            if (copy == null && !votes && !placement.replicas().get(shard).contains(id)) {
                continue;
            }
            Topology.Role role;
            if (copy == null) {
                role = Topology.Role.DOWN;
            } else if (id.equals(leader)) {
                role = Topology.Role.LEADER;
            } else if (!copy.isRunning()) {
                role = Topology.Role.COPYING;
            } else {
                role = votes || best == null ? Topology.Role.FOLLOWER : Topology.Role.LEARNER;
            }
            // A replica that is copying reports the snapshot's index, which it does not have yet.
            long applied = last == null || !last.isRunning() ? -1 : last.applied();
            long estimate = best == null ? 0 : Math.max(0, best.applied() - applied);
            copies.add(
                    new Topology.Copy(
                            id,
                            role,
                            applied,
                            best == null || copy == null
                                    ? estimate
                                    : best.lags().getOrDefault(id, estimate),
                            last == null ? 0 : last.bytes(),
                            copy == null ? 0 : copy.snapshotBytes(),
                            view.tracker().isCurrent(id, shard),
                            report == null
                                    ? BackupState.UNKNOWN
                                    : report.details()
                                            .backups()
                                            .getOrDefault(shard, BackupState.UNKNOWN)));
        }
        return List.copyOf(copies);
    }
}
