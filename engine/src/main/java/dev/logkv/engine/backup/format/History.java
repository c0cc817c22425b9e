package dev.logkv.engine.backup.format;

import dev.logkv.engine.log.LogAnchor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A gapless chain of log segments that ends at one backup. A store can be restored to any point in
 * time in it. The chain is reconstructed from the parts themselves, each of which records the
 * checksum of its predecessor.
 *
 * @param head the backup at the end of the chain
 * @param parts the log, oldest first, each part continuing the previous one
 * @param bases the sets of tables that a restore can start from, oldest first; at least one
 */
public record History(StoredBackup head, List<StoredPart> parts, List<Base> bases) {

    /**
     * A set of tables with exactly the operations that precede one part of the log.
     *
     * @param part the index of that part
     * @param backup the backup that has the tables
     */
    public record Base(int part, StoredBackup backup) {}

    /**
     * Returns the maximal histories that end at selected backups, newest first.
     *
     * @param isHead selects the backups at which a history may end
     */
    public static List<History> all(List<StoredBackup> backups, Predicate<StoredBackup> isHead) {
        List<History> histories = new ArrayList<>();
        for (StoredBackup backup : backups.reversed()) {
            if (isHead.test(backup)
                    && histories.stream().noneMatch(history -> history.contains(backup))) {
                histories.add(endingWith(backup, backups));
            }
        }
        return histories;
    }

    public static History endingWith(StoredBackup head, List<StoredBackup> all) {
        // A repaired store's log starts like its original's, but on top of different tables.
        List<StoredBackup> backups =
                all.stream().filter(backup -> backup.storeId().equals(head.storeId())).toList();
        Map<Long, List<StoredPart>> known = new HashMap<>();
        for (StoredBackup backup : backups.reversed()) {
            for (StoredPart part : backup.parts()) {
                known.computeIfAbsent(part.number(), _ -> new ArrayList<>()).add(part);
            }
        }
        List<StoredPart> parts = new ArrayList<>();
        StoredPart first = head.parts().getLast();
        while (first != null) {
            parts.addFirst(first);
            List<StoredPart> before = known.getOrDefault(first.begin().previousNumber(), List.of());
            first = before.stream().filter(first::continues).findFirst().orElse(null);
        }
        List<Base> bases = bases(parts, backups, head);
        int from = bases.getFirst().part();
        return new History(
                head,
                List.copyOf(parts.subList(from, parts.size())),
                bases.stream().map(base -> new Base(base.part() - from, base.backup())).toList());
    }

    /**
     * Finds the bases. Only a backup records which tables a log needs. Even the very first segment
     * may need tables, as in a repaired store.
     */
    private static List<Base> bases(
            List<StoredPart> parts, List<StoredBackup> backups, StoredBackup head) {
        List<Base> bases = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            LogAnchor begin = parts.get(i).begin();
            for (StoredBackup backup : backups) {
                if (backup.version().log().equals(begin)
                        && hasSameLoad(backup, parts.get(i), head)) {
                    bases.add(new Base(i, backup));
                }
            }
        }
        return bases;
    }

    /**
     * Returns whether a backup contains the bulk load, if any, that precedes a part of the log.
     * Another copy of the store may have run a different load at the same position.
     */
    private static boolean hasSameLoad(StoredBackup backup, StoredPart part, StoredBackup head) {
        return !part.begin().isAfterLoad()
                || backup.timeline().equals(head.timeline())
                || backup.parts().stream()
                        .anyMatch(other ->
                                other.begin().equals(part.begin())
                                        && other.createdMillis() == part.createdMillis());
    }

    /** Returns whether this history contains the end of a backup. */
    public boolean contains(StoredBackup backup) {
        return parts.stream().anyMatch(part -> part.covers(backup.parts().getLast()));
    }

    /** Returns the earliest restorable sequence number. */
    public long firstSequence() {
        return parts.getFirst().begin().firstSequence() - 1;
    }

    /** Returns the earliest restorable time, in milliseconds since the epoch. */
    public long firstMillis() {
        return parts.getFirst().createdMillis();
    }
}
