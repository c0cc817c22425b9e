package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import java.util.function.Predicate;

/** Asks a cluster for one split after another, until it has enough shards. */
record Splitting(Watch watch, Streams streams) {
    /** Splits shards until the cluster has {@code wanted} shards, and returns the exit code. */
    int run(int wanted, boolean isConfirmed) {
        int count = watch.status().shards().size();
        if (count > wanted) {
            throw CommandFailure.usage(
                    "the cluster has " + count + " shards, and shards cannot be merged");
        }
        if (count == 1 && wanted > 1 && !isConfirmed) {
            throw CommandFailure.usage(
                    "the first split cannot be undone. Afterwards, all keys of a command, transaction or script need the same hash slot,"
                            + " there is only database 0, and applications need a Redis Cluster client instead of Sentinel. Give --yes to split");
        }
        try (var reporter =
                new InterruptReporter(
                        streams,
                        () ->
                                "the current split finishes in the background; run the same command again to continue")) {
            return reporter.run(() -> split(wanted));
        }
    }

    private void split(int wanted) {
        Predicate<ClusterStatus> hasEnough = status -> status.shards().size() >= wanted;
        while (true) {
            String step =
                    watch.request(
                            ClusterStatus::isSettled,
                            hasEnough,
                            "CLUSTER",
                            "SPLIT",
                            Integer.toString(wanted));
            if (step == null) {
                break;
            }
            streams.out().line(KeyText.onOneLine(step));
            streams.out().flush();
            // Wait only briefly for the split to begin. A leader change discards the request, and
            // the loop then sends it again.
            long version = watch.status().version();
            watch.expect(status -> status.version() > version || !status.isSettled());
        }
        watch.await(hasEnough.and(ClusterStatus::isSettled));
        streams.out()
                .line(
                        wanted == 1
                                ? "the cluster has 1 shard"
                                : "the cluster has "
                                        + watch.status().shards().size()
                                        + " shards; 'logkv cluster rebalance' spreads them over the nodes");
    }
}
