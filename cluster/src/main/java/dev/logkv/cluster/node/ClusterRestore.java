package dev.logkv.cluster.node;

import dev.logkv.Backup;
import dev.logkv.LogKVException;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.server.ClusterBackups.StaleSlots;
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
import org.jspecify.annotations.Nullable;

/**
 * Restores the continuous backups of a cluster, so that every slot has a store or nothing is
 * restored. Not thread-safe.
 *
 * <p>The shards are backed up independently, so only the restored stores tell which belong
 * together. Shard 0 determines the cluster. A shard is omitted if it did not exist at the requested
 * time, or is left over from another cluster. If a split is backed up but its new shard is not, the
 * old shard's state from just before the split supplies the new shard's slots, provided that the
 * split is recent and no time was requested.
 */
final class ClusterRestore {
    /**
     * The age at which a shard's backup counts as stale. Even an idle shard's backup advances every
     * minute.
     */
    private static final Duration AGE_MAX = Duration.ofMinutes(3);

    /**
     * The offsets before a split at which to try a restore of the parent shard, in milliseconds.
     * The first suffices unless a release before 0.6.0 wrote the log, which then has the times of
     * one node's clock.
     */
    private static final List<Integer> BEFORE_SPLIT_MILLIS = List.of(1, 100, 3_000, 30_000);

    /**
     * The file with which the engine marks a store whose restore is unfinished. It repeats {@code
     * StoredManifest.RESTORING}, which the engine does not export.
     */
    static final String RESTORING = "restore.tmp";

    private record Part(Backup source, Backup.Restored restored, ReplicaReader.Shard state) {
        Part(Backup source, Backup.Restored restored) {
            this(source, restored, new ReplicaFiles().shard(restored.store()));
        }

        /** Returns the exclusive end of the shard's slot range. */
        int endSlot() {
            return state.slots().last() + 1;
        }
    }

    private final Backup repository;
    private final Path target;
    private final Path staging;
    private final @Nullable Instant time;
    private final StaleSlots staleSlots;
    private final Consumer<String> warnings;
    private final NavigableMap<Integer, Part> parts = new TreeMap<>();
    private int attempts;

    /** The shards whose newest backup belongs to a different cluster than shard 0's backup. */
    private final List<Integer> foreign = new ArrayList<>();

    /**
     * Why a shard could not be restored, or null if there was no such failure. The reason is
     * reported only if some slots end up without a store.
     */
    private @Nullable String uncovered;

    /**
     * Prepares a restore.
     *
     * @param time null for the newest state
     */
    ClusterRestore(
            Backup repository,
            Path target,
            @Nullable Instant time,
            StaleSlots staleSlots,
            Consumer<String> warnings) {
        this.repository = repository;
        this.target = target;
        this.staging = target.resolve(DirectoryConversion.UNFINISHED_RESTORE);
        this.time = time;
        this.staleSlots = staleSlots;
        this.warnings = warnings;
    }

    /** Restores the shards in a staging directory, and moves them to the target with one rename. */
    List<Backup.Restored> run() {
        try {
            new DirectoryConversion(target, () -> {}).checkRestorable();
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
                    DurableFiles.deleteRecursively(staging);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Marks each store that an interrupted run left in the staging directory. The mark tells the
     * engine that the store's restore is unfinished, so the engine reuses the store's files instead
     * of downloading them again.
     */
    private void reopenStaging() throws IOException {
        DurableFiles.deleteRecursively(staging.resolve("shards"));
        for (String store : DurableFiles.list(staging)) {
            Files.write(staging.resolve(store, RESTORING), new byte[0]);
            for (String name : DurableFiles.list(staging.resolve(store))) {
                if (name.endsWith(".manifest")) {
                    Files.delete(staging.resolve(store, name));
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
            warnings.accept(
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
                DurableFiles.deleteRecursively(part.restored.store());
            } else if (part.state.number() == shard) {
                // Use the store only if it records this shard's number. A store with another number
                // is still a copy of the parent shard, from which this shard was split.
                parts.put(shard, part);
            }
        } catch (IllegalArgumentException e) {
            if (time == null) {
                throw e;
            }
            boolean isPruned =
                    source.list().backups().stream().noneMatch(backup -> backup.number() == 1);
            if (isPruned || ShardSurvey.lastUse(source, time).isAfter(Instant.MIN)) {
                uncovered = e.getMessage();
            }
        }
    }

    /**
     * Restores a shard from an older backup, because its latest backup belongs to another cluster.
     * Uses the newest backup written by {@code cluster}. Omits the shard with a warning if no such
     * backup is found, or if all slots already have a store.
     */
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
                    warnings.accept(
                            "shard %s is restored as of %s; its later backups are not from the same cluster as shard 0"
                                    .formatted(shard, backup.time()));
                    return;
                }
                DurableFiles.deleteRecursively(part.restored.store());
            }
        }
        warnings.accept(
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
        parts.forEach((shard, part) -> ends.put(shard, ShardSurvey.lastUse(part.source, null)));
        Instant limit = Collections.max(ends.values()).minus(AGE_MAX);
        ends.forEach((shard, end) -> {
            if (end.isBefore(limit)) {
                warnings.accept(
                        "the backup of shard %s ends at %s, long before the backup of another shard; its later writes are missing"
                                .formatted(shard, end));
            }
        });
    }

    private int firstMissingSlot() {
        return IntStream.range(0, Topology.SLOTS)
                .filter(slot ->
                        parts.values().stream()
                                .noneMatch(part -> part.state.slots().contains(slot)))
                .findFirst()
                .orElse(Topology.SLOTS);
    }

    private Part standIn(int slot) throws IOException {
        if (uncovered != null) {
            throw new IllegalArgumentException(uncovered);
        }
        for (Part parent : parts.values()) {
            Instant split = parent.state.split();
            Part earlier = parent.endSlot() == slot && split != null ? before(parent, split) : null;
            if (earlier != null) {
                warnings.accept(
                        "the shard with the slots %s-%s has no backup for the requested time, so these slots are restored as of the split at %s"
                                .formatted(slot, earlier.endSlot() - 1, split));
                return earlier;
            }
        }
        throw new IllegalStateException(
                "no backup in %s has the slot %s, so nothing was restored. Choose an earlier time with 'logkv restore --until', or restore each shards/N by itself"
                        .formatted(repository.location(), slot));
    }

    private @Nullable Part before(Part parent, Instant split) throws IOException {
        if (staleSlots == StaleSlots.REFUSE
                && (time != null
                        || split.plus(AGE_MAX)
                                .isBefore(ShardSurvey.lastUse(parent.source, null)))) {
            throw new IllegalStateException(
                    "the slots from %s have no backup %s their split at %s, so nothing was restored. To accept the loss of their later writes, use 'logkv restore --allow-stale-slots', or StaleSlots.ALLOW in Java"
                            .formatted(
                                    parent.endSlot(),
                                    time == null ? "since" : "for that time, which is after",
                                    split));
        }
        for (int millis : BEFORE_SPLIT_MILLIS) {
            try {
                Part earlier = restore(parent.source, split.minusMillis(millis));
                if (earlier.state.slots().contains(parent.endSlot())
                        && earlier.state.cluster().equals(parent.state.cluster())) {
                    return earlier;
                }
                DurableFiles.deleteRecursively(earlier.restored.store());
            } catch (IllegalArgumentException notCovered) {
                // A change of leader can leave a short gap in the backups. Try an earlier time.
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
     * Renumbers the shards consecutively, as a new cluster requires, and moves them to the target.
     * Renumbering is safe because each store records its own slots.
     */
    private List<Backup.Restored> install() throws IOException {
        while (parts.lastKey() >= parts.size()) {
            parts.put(freeNumber(), parts.pollLastEntry().getValue());
        }
        List<Backup.Restored> installed = new ArrayList<>();
        for (Map.Entry<Integer, Part> part : parts.entrySet()) {
            Backup.Restored restored = part.getValue().restored;
            String number = part.getKey().toString();
            Path shard = Files.createDirectories(staging.resolve("shards", number));
            Files.move(restored.store(), shard.resolve("store"));
            DurableFiles.sync(shard);
            installed.add(
                    new Backup.Restored(
                            target.resolve("shards", number, "store"),
                            restored.backup(),
                            restored.sequence(),
                            restored.time(),
                            restored.bytes(),
                            restored.duration()));
        }
        DurableFiles.sync(staging.resolve("shards"));
        Files.move(staging.resolve("shards"), target.resolve("shards"));
        DurableFiles.sync(target);
        return installed;
    }
}
