package dev.logkv.cli.backup;

import dev.logkv.LogKVException;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.cli.console.Streams;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Warns if a store is a replica that may lack its cluster's recent writes. It reads the node's
 * {@code progress} file; see docs/format/cluster.md. Not thread-safe.
 */
final class StaleReplica {
    /** Longer than an election, or than the reports of a large cluster take. */
    private static final Duration AGE_MAX = Duration.ofSeconds(20);

    private final Path store;
    private final Streams streams;
    private boolean hasWarned;
    private int endSlot = ShardState.SLOTS;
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
     * Warns once each time that a followed replica has fewer slots. It opens the store, and so does
     * nothing on most calls.
     *
     * @param isNewBackup whether to check in any case
     * @param needsAllSlots whether to fail instead, before the last complete backup is pruned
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
            ShardState state = ShardState.of(store);
            if (needsAllSlots && !state.hasAllSlots()) {
                throw CommandFailure.unusable(
                        "the cluster's only shard was split at %s, so only earlier points in time have all keys. Back up all shards with 'logkv serve --backup'"
                                .formatted(state.split()));
            }
            if (state.split() != null && state.endSlot() < endSlot) {
                streams.say(
                        "warning: the shard in %s was split, so this backup covers only the slots %s. Back up the new shard too, or the whole cluster with 'logkv serve --backup'"
                                .formatted(store, state.slots()));
            }
            endSlot = state.endSlot();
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
                && NodeLayout.isNode(node());
    }

    private @Nullable String problem() {
        if (!isReplica()) {
            return null;
        }
        String progress;
        try {
            progress =
                    Files.readString(
                            node().resolve("node", "progress"), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException _) {
            return null; // the node runs an earlier release
        } catch (IOException e) {
            return "has an unknown age (" + e + ")";
        }
        String shard = store.getName(store.getNameCount() - 2).toString();
        Matcher line =
                Pattern.compile("(?m)^ *" + Pattern.quote(shard) + " +([1-9]\\d{0,14})$")
                        .matcher(progress);
        if (!line.find()) {
            return "has not caught up since its node started";
        }
        Instant current = Instant.ofEpochMilli(Long.parseLong(line.group(1)));
        return Duration.between(current, Instant.now()).abs().compareTo(AGE_MAX) > 0
                ? "was last up to date at " + current.truncatedTo(ChronoUnit.SECONDS)
                : null;
    }
}
