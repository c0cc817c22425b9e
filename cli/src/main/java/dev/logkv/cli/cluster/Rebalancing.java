package dev.logkv.cli.cluster;

import dev.logkv.cli.command.InterruptReporter;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import org.jspecify.annotations.Nullable;

/** Asks a cluster for one move after another, until it is balanced. */
record Rebalancing(Watch watch, Streams streams) {

    /** Returns the exit code. */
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
            // Until the asked node learns of the move, its shards still look settled.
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
