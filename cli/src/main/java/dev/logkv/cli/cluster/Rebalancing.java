package dev.logkv.cli.cluster;

import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import org.jspecify.annotations.Nullable;

/** Asks a cluster to move one replica or leader at a time, until the cluster is balanced. */
record Rebalancing(Watch watch, Streams streams) {

    /** Rebalances the cluster and returns the exit code. */
    int run() {
        try (var reporter =
                new InterruptReporter(
                        streams,
                        () ->
                                "the current move finishes in the background; run the same command again to continue")) {
            return reporter.run(this::rebalance);
        }
    }

    private void rebalance() {
        int moves = 0;
        for (String move = nextMove(); move != null; move = nextMove()) {
            moves++;
            streams.out().line(KeyText.onOneLine(move));
            streams.out().flush();
            // Wait until the polled node learns of the move. Before that, its status would suggest
            // that the move has already finished.
            long version = watch.status().version();
            watch.await(status -> status.version() > version);
        }
        streams.out()
                .line(
                        "the cluster is balanced"
                                + (moves == 0
                                        ? ""
                                        : moves == 1
                                                ? " after 1 move"
                                                : " after " + moves + " moves"));
    }

    private @Nullable String nextMove() {
        return watch.request(ClusterStatus::isSettled, _ -> false, "CLUSTER", "REBALANCE");
    }
}
