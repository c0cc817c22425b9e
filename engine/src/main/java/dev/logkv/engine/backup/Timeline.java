package dev.logkv.engine.backup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The backups of one line of history, in which a sequence number has one meaning. A store begins
 * another timeline when it is restored, repaired, or replaced by an older copy of its files.
 *
 * @param line its number in the public API, from 1
 * @param fork where it begins
 * @param backups oldest first; at least one
 */
record Timeline(int line, Lineage.Fork fork, List<StoredBackup> backups) {

    /** What the backups of one timeline have in common. */
    record Key(UUID storeId, UUID branch, long fork) {}

    /**
     * Returns the timelines of a repository's backups, ordered by their first backups. Those that
     * have format version 1 only take the lowest free numbers.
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

    boolean has(StoredBackup backup) {
        return backups.getFirst().timeline().equals(backup.timeline());
    }
}
