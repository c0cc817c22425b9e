package dev.logkv.engine.backup.format;

import dev.logkv.engine.tree.version.StoreIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The backups of one {@linkplain Roster.Member member} of a repository.
 *
 * @param first its id; a later series has a higher one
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
            long own = backup.lineage().series();
            own =
                    own > 0
                            ? own
                            : ofTimeline.computeIfAbsent(backup.timeline(), _ -> backup.number());
            all.computeIfAbsent(Math.max(own, adopting), id -> new Series(id, new ArrayList<>()))
                    .backups
                    .add(backup);
        }
        return List.copyOf(all.values());
    }

    public StoredBackup newest() {
        return backups.getLast();
    }

    /** Returns whether the backups alone show that another series has replaced this one. */
    boolean precedes(Series other) {
        StoredBackup last = newest();
        StoredBackup start = other.backups.getFirst();
        boolean isRestored = StoreIds.isRestoredAt(start.version().branch(), last.fingerprint());
        return (start.number() > last.number()
                        && (isRestored || !last.lineage().location().isKnown()))
                || other.backups.stream()
                        .anyMatch(any -> any.number() > last.number() && any.lineage().isCurrent());
    }
}
