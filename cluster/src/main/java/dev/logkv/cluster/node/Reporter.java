package dev.logkv.cluster.node;

import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.NodeClock;
import dev.logkv.cluster.placement.ClusterView;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.placement.Report;
import dev.logkv.cluster.replica.LocalShard;
import dev.logkv.cluster.replica.ShardReplica;
import dev.logkv.server.spi.BackupState;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds this node's status {@link Report}s. Thread-safe. */
final class Reporter {
    private final ClusterView view;
    private final LocalShards shards;
    private final DiskProbe disk;
    private final NodeClock clock;
    private final String zone;
    private final long run = new SecureRandom().nextLong();
    private final AtomicLong serial = new AtomicLong();
    volatile IntFunction<BackupState> backups = _ -> BackupState.OFF;

    Reporter(ClusterView view, LocalShards shards, DiskProbe disk, NodeClock clock, String zone) {
        this.view = view;
        this.shards = shards;
        this.disk = disk;
        this.clock = clock;
        this.zone = zone;
    }

    Report next() {
        long millis = clock.millis();
        return new Report(
                view.id(),
                run,
                serial.incrementAndGet(),
                Encoder.FORMAT,
                view.placement().version(),
                millis,
                shards.all().stream()
                        .mapToLong(LocalShard::headroomBytes)
                        .reduce(disk.usableBytes(), Math::min),
                view.mayLead(),
                shards.all().stream().map(shard -> shard.report(millis)).toList(),
                details());
    }

    private Report.Details details() {
        List<ShardReplica> running = shards.replicas().toList();
        return new Report.Details(
                zone,
                view.isStopping(),
                view.fsyncs().millis(),
                view.placement().members().stream()
                        .map(Placement.Member::id)
                        .filter(id -> !id.equals(view.id()) && !view.reports().isReachable(id))
                        .toList(),
                running.stream()
                        .filter(replica -> replica.group().leader() == null)
                        .map(ShardReplica::shard)
                        .toList(),
                running.stream()
                        .collect(
                                Collectors.toMap(
                                        ShardReplica::shard,
                                        replica -> replica.group().startIndex())),
                running.stream()
                        .flatMap(replica ->
                                Stream.ofNullable(replica.splitting().report(view.placement())))
                        .toList(),
                running.stream()
                        .map(ShardReplica::shard)
                        .collect(Collectors.toMap(shard -> shard, backups::apply)));
    }
}
