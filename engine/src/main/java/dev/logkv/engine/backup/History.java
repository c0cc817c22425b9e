package dev.logkv.engine.backup;

import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The moments that a store can be restored to without a gap, up to the end of one backup. Whether
 * two parts of the log belong together is in the parts: each has the checksum of what is before it.
 *
 * @param head the backup at the end
 * @param parts of the log, oldest first, each continuing the one before it
 * @param bases the tables to begin with, those with the least first; at least one
 */
record History(StoredBackup head, List<StoredPart> parts, List<Base> bases) {

    /**
     * Tables that have all operations before some part of the log, and nothing after that.
     *
     * @param part the index of that part
     * @param version the tables
     * @param files what they need
     */
    record Base(int part, Version version, List<StoredFile> files) {}

    /** Returns the histories that backups lead to, the newest first. None contains another one. */
    static List<History> all(List<StoredBackup> backups) {
        return all(backups, _ -> true);
    }

    /**
     * Returns some of them.
     *
     * @param isHead which backups may be at the end of one
     */
    static List<History> all(List<StoredBackup> backups, Predicate<StoredBackup> isHead) {
        List<History> histories = new ArrayList<>();
        for (StoredBackup backup : backups.reversed()) {
            if (isHead.test(backup)
                    && histories.stream().noneMatch(history -> history.contains(backup))) {
                histories.add(endingWith(backup, backups));
            }
        }
        return histories;
    }

    static History endingWith(StoredBackup head, List<StoredBackup> all) {
        // The log of a repaired store begins like that of its original, after other tables.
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
        known.computeIfAbsent(part.number(), _ -> new ArrayList<>()).add(part);
    }

    private static @Nullable StoredPart before(StoredPart part, Collection<StoredPart> known) {
        return known.stream().filter(part::continues).findFirst().orElse(null);
    }

    /**
     * Only a backup tells which tables a log needs. The first segment of all may need some, too:
     * that of a repaired store does.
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
     * Returns whether a backup has the bulk load that a part of the log comes after, if any.
     * Another one may have been made at the same place, in another copy of the store.
     */
    private static boolean hasSameLoad(StoredBackup backup, StoredPart part, StoredBackup head) {
        return !part.begin().isAfterLoad()
                || backup.timeline().equals(head.timeline())
                || backup.parts().stream()
                        .anyMatch(
                                other ->
                                        other.begin().equals(part.begin())
                                                && other.createdMillis() == part.createdMillis());
    }

    /** Returns whether the end of a backup is one of these moments. */
    boolean contains(StoredBackup backup) {
        return parts.stream().anyMatch(part -> part.covers(backup.parts().getLast()));
    }

    /** Returns the sequence number of the last operation at the first moment. */
    long firstSequence() {
        return parts.getFirst().begin().firstSequence() - 1;
    }

    /** Returns the time of the first moment, in milliseconds since the epoch. */
    long firstMillis() {
        return parts.getFirst().createdMillis();
    }
}
