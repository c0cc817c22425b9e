package dev.logkv.engine.backup.format;

import dev.logkv.engine.tree.version.StoreIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The backups of one linear history of a store, in which each sequence number has one meaning. A
 * store starts a new timeline when it is restored, repaired, or replaced by an older copy of its
 * files. The public API calls a timeline a line.
 *
 * @param line its number in the public API, starting at 1
 * @param fork its start
 * @param backups its backups, oldest first; at least one
 */
public record Timeline(int line, Lineage.Fork fork, List<StoredBackup> backups) {

    /** The identity that all backups of one timeline share. */
    public record Key(UUID storeId, UUID branch, long fork) {}

    /**
     * Groups a repository's backups into timelines, ordered by their first backups. Timelines with
     * only format version 1 backups get the lowest free numbers.
     */
    static List<Timeline> all(List<StoredBackup> backups) {
        Map<Key, Integer> lines = new HashMap<>();
        for (StoredBackup backup : backups) {
            int line = backup.lineage().line();
            if (line > 0 && !lines.containsValue(line)) {
                lines.putIfAbsent(backup.timeline(), line);
            }
        }
        Map<Key, Timeline> all = new LinkedHashMap<>();
        for (int i = 0; i < backups.size(); i++) {
            StoredBackup backup = backups.get(i);
            Timeline timeline = all.get(backup.timeline());
            if (timeline == null) {
                Lineage.Fork fork =
                        backup.lineage().location().isKnown()
                                ? backup.lineage().fork()
                                : Lineage.Fork.after(0, backups.subList(0, i));
                int free = 1;
                while (lines.containsValue(free)) {
                    free++;
                }
                int line = lines.getOrDefault(backup.timeline(), free);
                lines.put(backup.timeline(), line);
                timeline = new Timeline(line, fork, new ArrayList<>());
                all.put(backup.timeline(), timeline);
            }
            timeline.backups.add(backup);
        }
        return List.copyOf(all.values());
    }

    /**
     * Returns whether a cluster replica started this timeline. Before the timeline's start, the
     * replica's log may have the times at which the replica applied the writes, or belong to an
     * earlier cluster.
     */
    public boolean isOfReplica() {
        return fork.isExact()
                && !StoreIds.restoredMillis(backups.getFirst().version().branch())
                        .equals(OptionalLong.of(fork.millis()));
    }

    public boolean has(StoredBackup backup) {
        return backups.getFirst().timeline().equals(backup.timeline());
    }
}
