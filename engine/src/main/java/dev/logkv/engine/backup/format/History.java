package dev.logkv.engine.backup.format;

import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.tree.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
     * @param version the tables
     * @param files the files that the version needs
     */
    public record Base(int part, Version version, List<StoredFile> files) {}

    /** Returns the maximal histories of the given backups, newest first. None contains another. */
    public static List<History> all(List<StoredBackup> backups) {
        return all(backups, ignored -> true);
    }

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
            backup.parts().forEach(part -> add(part, known));
        }
        List<StoredPart> parts = new ArrayList<>();
        StoredPart first = head.parts().getLast();
        while (first != null) {
            parts.addFirst(first);
            first = before(first, known.getOrDefault(first.begin().previousNumber(), List.of()));
        }
        List<Base> bases = bases(parts, backups, head);
        int from = bases.getFirst().part();
        return new History(
                head,
                List.copyOf(parts.subList(from, parts.size())),
                bases.stream()
                        .map(base -> new Base(base.part() - from, base.version(), base.files()))
                        .toList());
    }

    private static void add(StoredPart part, Map<Long, List<StoredPart>> known) {
        known.computeIfAbsent(part.number(), ignored -> new ArrayList<>()).add(part);
    }

    private static @Nullable StoredPart before(StoredPart part, Collection<StoredPart> known) {
        return known.stream().filter(part::continues).findFirst().orElse(null);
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
                    bases.add(new Base(i, backup.version(), backup.files()));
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
