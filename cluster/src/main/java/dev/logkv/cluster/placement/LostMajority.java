package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.RetryException;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.util.List;

/**
 * Decides whether a shard may be recovered from one replica, which can lose acknowledged writes.
 */
public final class LostMajority {
    private LostMajority() {}

    /** Plans the recovery, or refuses with an {@link IllegalStateException}. */
    public static void recover(Planner planner, Reports reports, int shard, String survivor) {
        Placement placement = planner.current();

        if (!reports.isComplete(placement)
                || placement.members().stream()
                        .map(member -> reports.recent(member.id()))
                        .anyMatch(report ->
                                report != null
                                        && report.placementVersion() != placement.version())) {
            throw new RetryException("the nodes have not yet learned of each other's state");
        }
        Report report = reports.recent(survivor);
        Report.Copy copy = report == null ? null : report.copy(shard);
        if (report == null
                || copy == null
                || copy.configuration().voters().isEmpty()
                || !reports.works(survivor)) {
            throw new IllegalStateException(
                    placement.name(survivor) + " has no running replica of shard " + shard);
        }
        List<String> voters = copy.configuration().voters();
        // Count a voter as running if it has a recent report, even if it answers requests late.
        long running =
                voters.stream()
                        .filter(id -> reports.fsyncMillis(id) < Topology.Member.HUNG_FSYNC_MILLIS)
                        .map(id -> reports.copy(id, shard))
                        .filter(each -> each != null && each.isRunning())
                        .count();
        if (reports.leader(shard) != null
                || (copy.configuration().isStable() && 2 * running > voters.size())) {
            throw new IllegalStateException(
                    "shard " + shard + " has a majority of its replicas, and needs no recovery");
        }
        report.split(placement.shard(shard))
                .ifPresent(split -> checkMissedSplits(placement, reports, split));
        planner.recover(shard, survivor);
    }

    /**
     * Throws if the recovery would delete the last copy of another shard's data. A survivor that
     * has missed a split still holds the slots of the new shard, and drops them during the
     * recovery.
     */
    private static void checkMissedSplits(Placement placement, Reports reports, Report.Split own) {
        var dropped = new SlotRange(placement.slots(own.shard()).last() + 1, own.lastSlot());
        for (int other = 0; other < placement.replicas().size(); other++) {
            if (dropped.contains(placement.slots(other).first())
                    && reports.copies(other).stream().noneMatch(Report.Copy::isRunning)) {
                throw new IllegalStateException(
                        "the surviving replica has missed a split, and holds the only copy of the data of shard "
                                + other
                                + "; recover the whole cluster with 'logkv serve --cluster-recover'");
            }
        }
    }
}
