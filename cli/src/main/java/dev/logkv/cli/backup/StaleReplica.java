package dev.logkv.cli.backup;

import dev.logkv.LogKVException;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.console.Streams;
import dev.logkv.server.spi.ReplicaReader;
import dev.logkv.server.spi.SlotRange;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Warns if a store is a replica that may lack its cluster's recent writes. Not thread-safe. */
final class StaleReplica {
    /**
     * How long a replica may be out of date before a warning is printed. This exceeds the duration
     * of an election, and the delay of status reports in a large cluster.
     */
    private static final Duration AGE_MAX = Duration.ofSeconds(20);

    private final Path store;
    private final Streams streams;
    private boolean hasWarned;
    private int lastSlot = Integer.MAX_VALUE;
    private Instant slotsChecked = Instant.EPOCH;

    StaleReplica(Path store, Streams streams) {
        this.store = store.toAbsolutePath().normalize();
        this.streams = streams;
    }

    /** Warns once each time that the replica falls behind. */
    void check() {
        String problem = problem();
        if (problem != null && !hasWarned) {
            streams.say(
                    "warning: the replica in %s %s, so its backup may lack acknowledged writes. Check 'logkv cluster status', or back up another node"
                            .formatted(store, problem));
        }
        hasWarned = problem != null;
    }

    /**
     * Warns once after each split of the replica's shard, because the backup then covers fewer hash
     * slots. The check opens the store, so it normally runs at most once per {@link #AGE_MAX}.
     *
     * @param isNewBackup whether a new backup was made, which forces the check
     * @param needsAllSlots whether to throw instead of warning, which stops the command before it
     *     prunes the last backup with all keys
     */
    void checkSlots(boolean isNewBackup, boolean needsAllSlots) {
        if ((!isNewBackup
                        && Duration.between(slotsChecked, Instant.now()).abs().compareTo(AGE_MAX)
                                < 0)
                || !isReplica()) {
            return;
        }
        slotsChecked = Instant.now();
        try {
            ReplicaReader.Shard state = ReplicaReader.load().shard(store);
            if (needsAllSlots && !state.slots().equals(SlotRange.ALL)) {
                throw CommandFailure.unusable(
                        "the cluster's only shard was split at %s, so only earlier points in time have all keys. Back up all shards with 'logkv serve --backup'"
                                .formatted(state.split()));
            }
            if (state.split() != null && state.slots().last() < lastSlot) {
                streams.say(
                        "warning: the shard in %s was split, so this backup covers only the slots %s. Back up the new shard too, or the whole cluster with 'logkv serve --backup'"
                                .formatted(store, state.slots()));
            }
            lastSlot = state.slots().last();
        } catch (LogKVException | IllegalArgumentException replaced) {
            // The backup itself reports a store that stays unreadable.
        }
    }

    private Path node() {
        return store.resolve("../../..").normalize();
    }

    private boolean isReplica() {
        return store.endsWith("store")
                && store.startsWith(node().resolve("shards"))
                && NodeLayout.isNode(node())
                && shard().matches("[0-9]{1,5}");
    }

    private String shard() {
        return store.getName(store.getNameCount() - 2).toString();
    }

    private @Nullable String problem() {
        if (!isReplica()) {
            return null;
        }
        Instant current;
        try {
            current =
                    ReplicaReader.load()
                            .lastCurrent(node(), Integer.parseInt(shard()))
                            .orElse(null);
        } catch (NoSuchFileException _) {
            return null; // an earlier release has left no record
        } catch (IOException e) {
            return "has an unknown age (" + e + ")";
        }
        if (current == null) {
            return "has not caught up since its node started";
        }
        return Duration.between(current, Instant.now()).abs().compareTo(AGE_MAX) > 0
                ? "was last up to date at " + current.truncatedTo(ChronoUnit.SECONDS)
                : null;
    }
}
