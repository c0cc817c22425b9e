package dev.logkv.cli.migrate;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.server.client.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Notices that the target may have lost keys after they were verified. Those are not read again
 * unless they change in the source.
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

    /** Throws {@link Resync} if copying again can undo a loss, and fails if it cannot. */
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

    /** A cluster's nodes are left to {@link SourceLosses}. */
    private List<String> runs() {
        return target.deployment.topology().isCluster()
                ? List.of()
                : inventory.values("server", "run_id");
    }

    /** Returns whether a master's count has grown since the last call. */
    private boolean countWipes() {
        Map<Endpoint, Long> now =
                target.progress.retry(
                        () ->
                                target.deployment.topology().masters().stream()
                                        .collect(
                                                Collectors.toMap(master -> master, this::wipesOf)));
        boolean hasGrown =
                now.entrySet().stream()
                        .anyMatch(
                                count ->
                                        count.getValue()
                                                > wipes.getOrDefault(
                                                        count.getKey(), Long.MAX_VALUE));
        wipes.putAll(now);
        return hasGrown;
    }

    private long wipesOf(Endpoint master) {
        return inventory.callCount(master, WIPING_COMMANDS);
    }
}
