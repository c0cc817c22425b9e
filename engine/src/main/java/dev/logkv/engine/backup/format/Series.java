package dev.logkv.engine.backup.format;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The backups of one logical store, across moves and across in-place restores and repairs. Each
 * series is pruned separately, so the backups of a copy never displace those of its original.
 *
 * @param first the number of its first backup, which may have been deleted
 * @param backups its backups, oldest first; at least one
 */
public record Series(long first, List<StoredBackup> backups) {

    /**
     * Groups a repository's backups into series, oldest first. Format version 1 does not record a
     * series. Such a backup belongs to the series that continues its timeline; if there is none,
     * the timeline forms its own series.
     */
    public static List<Series> all(List<StoredBackup> backups) {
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
                            : ofTimeline.computeIfAbsent(
                                    backup.timeline(), ignored -> backup.number());
            all.computeIfAbsent(
                            Math.max(own, adopting), first -> new Series(first, new ArrayList<>()))
                    .backups
                    .add(backup);
        }
        return List.copyOf(all.values());
    }

    /** Returns the series of one of a repository's backups. */
    public static Series of(StoredBackup backup, List<StoredBackup> backups) {
        return all(backups).stream()
                .filter(series -> series.backups.contains(backup))
                .findFirst()
                .orElseThrow();
    }

    public StoredBackup newest() {
        return backups.getLast();
    }

    /** Returns the store's location at its newest backup. */
    public Location location() {
        return newest().lineage().location();
    }
}
