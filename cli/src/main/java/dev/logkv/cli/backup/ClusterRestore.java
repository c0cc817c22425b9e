package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.Directories;
import dev.logkv.cli.command.DiskStores;
import dev.logkv.cli.command.NodeLayout;
import dev.logkv.engine.tool.EngineTools;
import dev.logkv.server.spi.ReplicaReader;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores the continuous backups of a cluster, so that every slot has a store or nothing is
 * restored. Not thread-safe.
 *
 * <p>The shards are backed up independently, so only the restored stores tell which belong
 * together. Shard 0 determines the cluster. A shard is omitted if it did not exist at that time, or
 * is left over from another cluster. If a split is backed up but its new shard is not, the old
 * shard's state from just before the split stands in for it, if that is recent.
 */
public final class ClusterRestore {
    /** An idle shard records the time every minute. */
    private static final Duration AGE_MAX = Duration.ofMinutes(3);

    /**
     * How far before a split to look, in milliseconds. Its time is from the cluster's clock, and
     * those of a backup from one node's.
     */
    private static final List<Integer> BEFORE_SPLIT_MILLIS = List.of(1, 100, 3_000, 30_000);

    private static final String STAGING = "shards.tmp-restore";

    private record Part(Backup source, Backup.Restored restored, ReplicaReader.Shard state) {
        Part(Backup source, Backup.Restored restored) {
            this(source, restored, ReplicaReader.load().shard(restored.store()));
        }

        /** Returns the slot after its last. */
        int endSlot() {
            return state.slots().last() + 1;
        }
    }

    private final Backup repository;
    private final Path target;
    private final Path staging;
    private final @Nullable Instant time;
    private final Consumer<String> news;
    private final NavigableMap<Integer, Part> parts = new TreeMap<>();
    private int attempts;
    private boolean allowsStaleSlots;

    /** The shards that another cluster has backed up last. */
    private final List<Integer> foreign = new ArrayList<>();

    /** Why a shard that may have existed at that time cannot be restored. */
    private @Nullable String uncovered;

    /**
     * Prepares a restore.
     *
     * @param time null for the newest state
     * @param news receives warnings
     */
    public ClusterRestore(
            Backup repository, Path target, @Nullable Instant time, Consumer<String> news) {
        this.repository = repository;
        this.target = target;
        this.staging = target.resolve(STAGING);
        this.time = time;
        this.news = news;
    }

    /** Sets whether a split of any age may stand in for a shard without a backup. */
    ClusterRestore allowingStaleSlots(boolean allows) {
        allowsStaleSlots = allows;
        return this;
    }

    /** Refuses a directory that would be served as empty because its restore was interrupted. */
    public static void checkFinished(Path directory) {
        if (Files.exists(directory.resolve(STAGING)) && NodeLayout.shards(directory).isEmpty()) {
            throw CommandFailure.unusable(
                    "the restore into " + directory + " was interrupted; run it again");
        }
    }

    /**
     * Returns the shards to restore, or none if the repository's own backups apply. It has both
     * after a store or a single shard has grown into several, and the one that was in use wins.
     */
    public static List<Integer> shardsOf(Backup repository, @Nullable Instant time) {
        List<Integer> shards = repository.shards();
        // The store that a cluster has replaced may have written later, or with a key that is gone.
        boolean isReplaced =
                shards.contains(0)
                        && repository.shard(0).cluster().isPresent()
                        && (time == null || ShardSurvey.lacksKey(repository))
                        && lastUse(repository.shard(0), time).isAfter(Instant.MIN);
        if (shards.isEmpty() || isReplaced || repository.isEmpty()) {
            return shards;
        }
        Instant own = lastUse(repository, time);
        return shards.stream()
                        .anyMatch(shard -> lastUse(repository.shard(shard), time).isAfter(own))
                ? shards
                : List.of();
    }

    /** Returns the latest time that a repository covers, up to a limit. */
    private static Instant lastUse(Backup backup, @Nullable Instant limit) {
        if (backup.isEmpty()) {
            return Instant.MIN;
        }
        Backup.Listing listing = backup.list();
        if (listing.spans().isEmpty()) {
            return Instant.MAX; // all are corrupt, which its restore must report
        }
        return listing.spans().stream()
                .filter(span -> limit == null || !span.first().isAfter(limit))
                .map(span -> limit == null || span.last().isBefore(limit) ? span.last() : limit)
                .max(Instant::compareTo)
                .orElse(Instant.MIN);
    }

    /** Restores the shards, and returns a line about each. The target gets them all at once. */
    public List<String> run() {
        if (Files.exists(target.resolve("shards")) || DiskStores.holdsStore(target)) {
            throw CommandFailure.usage(
                    target + " is not empty; restore into a new or empty directory");
        }
        NodeLayout.checkWritable(target);
        try {
            boolean isResumable = false;
            try {
                reopenStaging();
                restoreParts();
                return install();
            } catch (LogKVException.Io outage) {
                isResumable = repository.location().contains("://");
                throw outage;
            } finally {
                if (!isResumable) {
                    Directories.deleteTree(staging);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Each restore below then keeps what the one with its number has downloaded in an earlier run.
     */
    private void reopenStaging() throws IOException {
        Directories.deleteTree(staging.resolve("shards"));
        if (Files.exists(staging)) {
            try (Stream<Path> stores = Files.list(staging)) {
                for (Path store : stores.toList()) {
                    if (!LogKV.isSystemFile(store.toFile().getName())) {
                        EngineTools.reopenRestore(store);
                    }
                }
            }
        }
    }

    private void restoreParts() throws IOException {
        Part first = restore(repository.shard(0), time);
        parts.put(0, first);
        for (int shard : repository.shards()) {
            if (shard > 0) {
                add(shard, first.state.cluster());
            }
        }
        for (int shard : foreign) {
            addEarlier(shard, first.state.cluster());
        }
        if (time == null) {
            warnOfOldShards();
        }
        for (int slot = firstMissingSlot(); slot < Topology.SLOTS; slot = firstMissingSlot()) {
            parts.put(freeNumber(), standIn(slot));
        }
    }

    private void add(int shard, UUID cluster) throws IOException {
        Backup source = repository.shard(shard);
        if (ShardSurvey.lacksKey(source)) {
            uncovered = "wrong key for " + source.location();
            news.accept(
                    "omitting %s, which needs another encryption key".formatted(source.location()));
            return;
        }
        if (source.isEmpty()) {
            return;
        }
        try {
            Part part = restore(source, time);
            if (!part.state.cluster().equals(cluster)) {
                foreign.add(shard);
                Directories.deleteTree(part.restored.store());
            } else if (part.state.number() == shard) { // its log starts with that of its parent
                parts.put(shard, part);
            }
        } catch (IllegalArgumentException e) {
            if (time == null) {
                throw e;
            }
            boolean isPruned =
                    source.list().backups().stream().noneMatch(backup -> backup.number() == 1);
            if (isPruned || lastUse(source, time).isAfter(Instant.MIN)) {
                uncovered = e.getMessage();
            }
        }
    }

    /** Takes a shard's last backup from shard 0's cluster, if slots are missing without it. */
    private void addEarlier(int shard, UUID cluster) throws IOException {
        Backup source = repository.shard(shard);
        Set<Integer> lines = new HashSet<>();
        List<Backup.Entry> backups =
                firstMissingSlot() < Topology.SLOTS ? source.list().backups() : List.of();
        for (Backup.Entry backup : backups.reversed()) {
            if (lines.add(backup.line()) && (time == null || !backup.time().isAfter(time))) {
                var part = new Part(source, source.restore(nextStore(), backup.number()));
                if (part.state.cluster().equals(cluster) && part.state.number() == shard) {
                    parts.put(shard, part);
                    news.accept(
                            "shard %s is restored as of %s; its later backups are not from the same cluster as shard 0"
                                    .formatted(shard, backup.time()));
                    return;
                }
                Directories.deleteTree(part.restored.store());
            }
        }
        news.accept(
                "omitting %s, which is not from the same cluster as shard 0"
                        .formatted(source.location()));
    }

    private Path nextStore() {
        return staging.resolve(Integer.toString(attempts++));
    }

    private Part restore(Backup source, @Nullable Instant until) {
        Path store = nextStore();
        try {
            Backup.Restored restored =
                    until == null ? source.restore(store) : source.restoreUntil(store, until);
            return new Part(source, restored);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(source.location() + ": " + e.getMessage(), e);
        }
    }

    private void warnOfOldShards() {
        Map<Integer, Instant> ends = new TreeMap<>();
        parts.forEach((shard, part) -> ends.put(shard, lastUse(part.source, null)));
        Instant limit = Collections.max(ends.values()).minus(AGE_MAX);
        ends.forEach(
                (shard, end) -> {
                    if (end.isBefore(limit)) {
                        news.accept(
                                "the backup of shard %s ends at %s, long before the backup of another shard; its later writes are missing"
                                        .formatted(shard, end));
                    }
                });
    }

    private int firstMissingSlot() {
        return IntStream.range(0, Topology.SLOTS)
                .filter(
                        slot ->
                                parts.values().stream()
                                        .noneMatch(part -> part.state.slots().contains(slot)))
                .findFirst()
                .orElse(Topology.SLOTS);
    }

    private Part standIn(int slot) throws IOException {
        if (uncovered != null) {
            throw CommandFailure.usage(uncovered);
        }
        for (Part parent : parts.values()) {
            Instant split = parent.state.split();
            Part earlier = parent.endSlot() == slot && split != null ? before(parent, split) : null;
            if (earlier != null) {
                news.accept(
                        "the shard with the slots %s-%s has no backup for the requested time, so these slots are restored as of the split at %s"
                                .formatted(slot, earlier.endSlot() - 1, split));
                return earlier;
            }
        }
        throw CommandFailure.unusable(
                "no backup in %s has the slot %s, so nothing was restored. Choose an earlier time with 'logkv restore --until', or restore each shards/N by itself"
                        .formatted(repository.location(), slot));
    }

    private @Nullable Part before(Part parent, Instant split) throws IOException {
        if (!allowsStaleSlots && split.plus(AGE_MAX).isBefore(lastUse(parent.source, time))) {
            throw CommandFailure.unusable(
                    "the slots from %s have no backup since their split at %s, so nothing was restored. To accept the loss of their later writes, use 'logkv restore --allow-stale-slots'"
                            .formatted(parent.endSlot(), split));
        }
        for (int millis : BEFORE_SPLIT_MILLIS) {
            try {
                Part earlier = restore(parent.source, split.minusMillis(millis));
                if (earlier.state.slots().contains(parent.endSlot())
                        && earlier.state.cluster().equals(parent.state.cluster())) {
                    return earlier;
                }
                Directories.deleteTree(earlier.restored.store());
            } catch (IllegalArgumentException notCovered) {
                // A change of leader can leave a short gap.
            }
        }
        return null;
    }

    private int freeNumber() {
        int number = 0;
        while (parts.containsKey(number)) {
            number++;
        }
        return number;
    }

    /**
     * A cluster is founded from consecutive numbers; after a split, they no longer determine the
     * slots.
     */
    private List<String> install() throws IOException {
        while (parts.lastKey() >= parts.size()) {
            parts.put(freeNumber(), parts.pollLastEntry().getValue());
        }
        List<String> lines = new ArrayList<>();
        for (Map.Entry<Integer, Part> part : parts.entrySet()) {
            Backup.Restored restored = part.getValue().restored;
            Path shard = Files.createDirectories(NodeLayout.shard(staging, part.getKey()));
            Files.move(restored.store(), NodeLayout.store(staging, part.getKey()));
            Directories.sync(shard);
            lines.add(BackupText.summary(restored, NodeLayout.store(target, part.getKey())));
        }
        Directories.sync(staging.resolve("shards"));
        Files.move(staging.resolve("shards"), target.resolve("shards"));
        Directories.sync(target);
        return lines;
    }
}
