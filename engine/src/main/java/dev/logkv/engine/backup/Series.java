package dev.logkv.engine.backup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The backups of one store as its operator sees it, across moves, and across restores and repairs
 * in its place. Each series is pruned on its own, so a copy never pushes out its original.
 *
 * @param first number of its first backup, which may be deleted
 * @param backups oldest first; at least one
 */
record Series(long first, List<StoredBackup> backups) {

    /**
     * Returns the series of a repository's backups, oldest first. Format version 1 does not record
     * them: such a backup belongs to the series that continues its timeline, or else the timeline
     * is a series.
     */
    static List<Series> all(List<StoredBackup> backups) {
        long adopting = 0;
        Map<Timeline.Key, Long> ofTimeline = new HashMap<>();
        for (StoredBackup backup : backups) {
            Lineage lineage = backup.lineage();
            if (lineage.isAdopting()) {
                adopting = Math.max(adopting, lineage.series());
            }
            if (lineage.series() > 0) {
                ofTimeline.putIfAbsent(backup.timeline(), lineage.series());
            }
        }
        SortedMap<Long, Series> all = new TreeMap<>();
        for (StoredBackup backup : backups) {
            long own =
                    backup.lineage().series() > 0
                            ? backup.lineage().series()
                            : ofTimeline.computeIfAbsent(backup.timeline(), _ -> backup.number());
            all.computeIfAbsent(
                            Math.max(own, adopting), first -> new Series(first, new ArrayList<>()))
                    .backups
                    .add(backup);
        }
        return List.copyOf(all.values());
    }

    StoredBackup newest() {
        return backups.getLast();
    }

    /** Returns where the store was at its newest backup. */
    Location location() {
        return newest().lineage().location();
    }

    /** Returns the number of the oldest backup that a prune keeps, or 0 if there are too few. */
    long oldestKept(int keep) {
        List<StoredBackup> counted = backups.stream().filter(backup -> !backup.isExtra()).toList();
        return counted.size() < keep ? 0 : counted.get(counted.size() - keep).number();
    }
}
