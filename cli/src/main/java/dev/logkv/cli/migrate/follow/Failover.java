package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.migrate.connect.Deployment;
import dev.logkv.cli.migrate.connect.Reply;
import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.report.Report;
import java.util.Map;
import java.util.Optional;

/**
 * Detects whether the source could fail over to a replica after the cutover. The write pause does
 * not extend to replicas, and a failover manager treats a paused or stopped source as failed. A
 * promoted replica would then acknowledge writes that never reach the target.
 *
 * <p>Sentinel is the only manager that can be detected, so any replica also counts as a risk.
 */
final class Failover {

    private static final String SENTINEL_CHANNEL = "__sentinel__:hello";

    private Failover() {}

    /** Describes the risk and what to do about it, if there is one. */
    static Optional<String> riskOf(Deployment source) {
        String otherwise =
                ", and add --failover-disabled. Or stop the writers before the cutover, and use --no-pause";
        if (hasSentinel(source)) {
            return Optional.of(
                    "Sentinel watches it, and would promote a replica that accepts writes during the pause. On every Sentinel, set down-after-milliseconds above the pause"
                            + otherwise);
        }
        long replicas = replicaCount(source);
        return replicas <= 0
                ? Optional.empty()
                : Optional.of(
                        "it has %s, which would accept writes during the pause if promoted. Turn off any automatic failover%s"
                                .formatted(
                                        Report.count(replicas, "replica", "replicas"), otherwise));
    }

    private static boolean hasSentinel(Deployment source) {
        Reply count = source.call(Request.keyless("PUBSUB", "NUMSUB", SENTINEL_CHANNEL));
        if (count.refusal() == null) {
            return count.at(1).number() > 0;
        }
        Reply clients = source.call(Request.keyless("CLIENT", "LIST", "TYPE", "pubsub"));
        return clients.refusal() == null && clients.text().contains(" name=sentinel-");
    }

    /**
     * Returns the number of replicas that could be promoted. This excludes replicas that announce
     * no port, such as this migration's own replication link.
     */
    private static long replicaCount(Deployment source) {
        Map<String, String> info = source.call(Request.keyless("INFO", "replication")).info();
        return Long.parseLong(info.getOrDefault("connected_slaves", "0"))
                - info.values().stream().filter(replica -> replica.contains(",port=0,")).count();
    }
}
