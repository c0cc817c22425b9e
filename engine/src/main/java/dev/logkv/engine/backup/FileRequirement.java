package dev.logkv.engine.backup;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The requirements that backups place on one file in the repository.
 *
 * @param checksums the expected checksum of each referenced prefix, by length
 * @param backups the numbers of the backups that cannot be restored without the file. If empty, the
 *     file only serves points in time between backups
 */
record FileRequirement(SortedMap<Long, Integer> checksums, SortedSet<Long> backups) {

    /** Returns the requirements of all backups, by file name. */
    static SortedMap<String, FileRequirement> ofAll(List<StoredBackup> backups) {
        SortedMap<String, FileRequirement> needs = new TreeMap<>();
        for (StoredBackup backup : backups) {
            backup.allFiles().forEach(file -> add(file, needs).add(backup.number()));
        }
        for (History history : History.all(backups)) {
            history.parts().forEach(part -> add(part.file(), needs));
        }
        return needs;
    }

    /** Returns the requirement for a single file reference. */
    static FileRequirement of(StoredFile file) {
        return new FileRequirement(
                new TreeMap<>(Map.of(file.bytes(), file.checksum())), new TreeSet<>());
    }

    private static SortedSet<Long> add(StoredFile file, Map<String, FileRequirement> needs) {
        FileRequirement need =
                needs.computeIfAbsent(
                        file.name(), _ -> new FileRequirement(new TreeMap<>(), new TreeSet<>()));
        need.checksums().put(file.bytes(), file.checksum());
        return need.backups();
    }

    /** Returns the length of the longest referenced prefix. */
    long bytes() {
        return checksums.lastKey();
    }
}
