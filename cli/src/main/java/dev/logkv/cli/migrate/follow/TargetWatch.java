package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.verify.SourceLosses;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.server.client.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Detects whether the target may have lost keys through a restart, flush or eviction. Verification
 * would miss that, because it rereads a key only if the key changes in the source.
 */
final class TargetWatch {
    private static final List<String> WIPING_COMMANDS = List.of("flushall", "flushdb", "swapdb");

    private final Destination target;
    private final Inventory inventory;
    private final SourceLosses losses;
    private final List<String> runs;
    private final Map<Endpoint, Long> wipes = new HashMap<>();

    /** Records the state before the copy. */
    TargetWatch(Destination target) {
        this.target = target;
        inventory = new Inventory(target.deployment);
        losses = new SourceLosses(inventory);
        runs = runs();
        countWipes();
    }

    /**
     * Checks the target for lost keys. Throws {@link Resync} if a new copy can repair the loss, and
     * {@link CommandFailure} otherwise.
     */
    void check() {
        if (!target.progress.retry(this::runs).equals(runs)) {
            throw new Resync("the target has restarted, and may have lost writes");
        }
        if (countWipes()) {
            throw new Resync("another client has flushed or swapped a database of the target");
        }
        Optional<String> lost = target.progress.retry(losses::since);
        if (lost.isPresent()) {
            throw CommandFailure.unusable("the target lacks " + lost.get());
        }
    }

    /** Runs the migration's own {@code FLUSHALL} or {@code FLUSHDB}. */
    void flush(Runnable command) {
        check();
        target.progress.repeat(command);
        countWipes();
    }

    /**
     * Returns a standalone target's run id, which changes at each restart. Returns an empty list
     * for a cluster, whose restarts {@link SourceLosses} handles.
     */
    private List<String> runs() {
        return target.deployment.topology().isCluster()
                ? List.of()
                : inventory.values("server", "run_id");
    }

    /** Returns whether any master has run one of {@link #WIPING_COMMANDS} since the last call. */
    private boolean countWipes() {
        Map<Endpoint, Long> now =
                target.progress.retry(() ->
                        target.deployment.topology().masters().stream()
                                .collect(Collectors.toMap(master -> master, this::wipesOf)));
        boolean hasGrown =
                now.entrySet().stream()
                        .anyMatch(count ->
                                count.getValue()
                                        > wipes.getOrDefault(count.getKey(), Long.MAX_VALUE));
        wipes.putAll(now);
        return hasGrown;
    }

    private long wipesOf(Endpoint master) {
        return inventory.callCount(master, WIPING_COMMANDS);
    }
}
