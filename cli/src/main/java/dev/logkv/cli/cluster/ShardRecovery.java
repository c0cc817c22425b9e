package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.Comparator;
import java.util.function.Predicate;

/** Restarts a shard from its most up-to-date surviving replica, and waits until it has a leader. */
record ShardRecovery(Watch watch, Streams streams) {
    /** Recovers a shard and returns the exit code. */
    int run(int shard, boolean isConfirmed) {
        ClusterStatus status = watch.status();
        if (shard < 0 || shard >= status.shards().size()) {
            throw CommandFailure.usage("give a --shard from 0 to " + (status.shards().size() - 1));
        }
        Predicate<ClusterStatus> isLed =
                latest ->
                        shard < latest.shards().size()
                                && latest.shards().get(shard).leader() != null;
        if (isLed.test(status)) {
            streams.out().line("shard " + shard + " has a leader, and needs no recovery");
            return ExitCodes.OK;
        }
        if (shard != 0 && status.shards().getFirst().leader() == null) {
            throw CommandFailure.usage(
                    "recover shard 0 first, which stores the cluster's placement");
        }
        Copy survivor = survivor(status.shards().get(shard));
        String source = "its replica on " + status.name(survivor.member());
        if (!isConfirmed) {
            throw CommandFailure.usage(
                    "shard "
                            + shard
                            + " would continue from "
                            + source
                            + ", and lose the writes that only the other replicas have. Start those nodes if you can; otherwise make sure that they are stopped, and give --yes");
        }
        watch.requestWithoutLeader(
                isLed, "CLUSTER", "RECOVER", Integer.toString(shard), survivor.member());
        watch.await(isLed);
        streams.out()
                .line(
                        "shard "
                                + shard
                                + " serves again, from "
                                + source
                                + "; when all shards do, replace or remove the lost nodes");
        return ExitCodes.OK;
    }

    private static Copy survivor(Shard shard) {
        return shard.copies().stream()
                .filter(copy ->
                        copy.role() != Role.DOWN
                                && (copy.role() != Role.COPYING || copy.bytes() > 0))
                .max(Comparator.comparingLong(Copy::appliedIndex))
                .orElseThrow(() ->
                        CommandFailure.unusable(
                                "no running node has a replica of shard "
                                        + shard.index()
                                        + "; start one, or recover the whole cluster with a backup and 'logkv serve --cluster-recover'"));
    }
}
