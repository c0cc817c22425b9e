package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.History;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The requirements that backups place on one object in the repository.
 *
 * @param file the file that the object is a chunk of. For a file that is not in chunks, its longest
 *     referenced prefix, whose checksum covers the others
 * @param bytes the number of bytes that backups refer to
 * @param backups the numbers of the backups that cannot be restored without the object. If empty,
 *     it only serves points in time between backups
 */
public record FileRequirement(StoredFile file, long bytes, SortedSet<Long> backups) {

    /** Returns the requirements of all backups, by object name. */
    public static SortedMap<String, FileRequirement> ofAll(List<StoredBackup> backups) {
        SortedMap<String, FileRequirement> needs = new TreeMap<>();
        for (Map.Entry<StoredFile, SortedSet<Long>> used : usersOf(backups).entrySet()) {
            StoredFile file = used.getKey();
            List<String> names = file.objects();
            for (int i = 0; i < names.size(); i++) {
                long bytes = file.chunks().isEmpty() ? file.bytes() : file.chunks().get(i).bytes();
                needs.merge(
                        names.get(i),
                        new FileRequirement(file, bytes, used.getValue()),
                        FileRequirement::and);
            }
        }
        return needs;
    }

    /**
     * Returns all files that a restore can need. Each file maps to the numbers of the backups whose
     * final state needs it; the set is empty if only points in time between backups need the file.
     */
    public static Map<StoredFile, SortedSet<Long>> usersOf(List<StoredBackup> backups) {
        Map<StoredFile, SortedSet<Long>> users = new HashMap<>();
        for (StoredBackup backup : backups) {
            for (StoredFile file : backup.allFiles()) {
                users.computeIfAbsent(file, _ -> new TreeSet<>()).add(backup.number());
            }
        }
        for (History history : History.all(backups, _ -> true)) {
            history.parts().forEach(part -> users.putIfAbsent(part.file(), new TreeSet<>()));
        }
        return users;
    }

    private FileRequirement and(FileRequirement other) {
        FileRequirement longer = bytes < other.bytes ? other : this;
        var both = new FileRequirement(longer.file, longer.bytes, new TreeSet<>(backups));
        both.backups.addAll(other.backups);
        return both;
    }

    /** Reads the object, and returns its corruption, if any. */
    public Optional<LogKVException.Corruption> check(ObjectStore objects, String name)
            throws IOException {
        try {
            if (file.chunks().isEmpty()) {
                objects.unchunked(name).check(file);
            } else {
                objects.read(name);
            }
            return Optional.empty();
        } catch (LogKVException.Corruption problem) {
            return Optional.of(problem);
        }
    }
}
