package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.History;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * The requirements that backups place on one object in the repository.
 *
 * @param prefixes the referenced prefixes of a file that is not in chunks
 * @param chunkBytes the size of a chunk, or 0
 * @param backups the numbers of the backups that cannot be restored without the object. If empty,
 *     it only serves points in time between backups
 */
public record FileRequirement(Set<StoredFile> prefixes, int chunkBytes, SortedSet<Long> backups) {

    /** Returns the requirements of all backups, by object name. */
    public static SortedMap<String, FileRequirement> ofAll(List<StoredBackup> backups) {
        SortedMap<String, FileRequirement> needs = new TreeMap<>();
        usersOf(backups)
                .forEach((file, users) -> {
                    if (file.chunks().isEmpty()) {
                        needs.merge(
                                file.name(),
                                new FileRequirement(Set.of(file), 0, users),
                                FileRequirement::and);
                    }
                    for (Chunk chunk : file.chunks()) {
                        needs.merge(
                                chunk.name(file.name()),
                                new FileRequirement(Set.of(), chunk.bytes(), users),
                                FileRequirement::and);
                    }
                });
        return needs;
    }

    /**
     * Returns all files that a restore can need. Each file maps to the numbers of the backups whose
     * final state needs it; the set is empty if only points in time between backups need the file.
     */
    public static Map<StoredFile, SortedSet<Long>> usersOf(List<StoredBackup> backups) {
        Map<StoredFile, SortedSet<Long>> users = new HashMap<>();
        for (StoredBackup backup : backups) {
            backup.allFiles()
                    .forEach(file ->
                            users.computeIfAbsent(file, ignored -> new TreeSet<>())
                                    .add(backup.number()));
        }
        for (History history : History.all(backups)) {
            history.parts().forEach(part -> users.putIfAbsent(part.file(), new TreeSet<>()));
        }
        return users;
    }

    private FileRequirement and(FileRequirement other) {
        var both = new FileRequirement(new HashSet<>(prefixes), chunkBytes, new TreeSet<>(backups));
        both.prefixes.addAll(other.prefixes);
        both.backups.addAll(other.backups);
        return both;
    }

    /** Returns the number of bytes that backups refer to. */
    public long bytes() {
        return prefixes.stream().mapToLong(StoredFile::bytes).max().orElse(chunkBytes);
    }

    /** Reads the object, and returns its corruption, if any. */
    public Optional<LogKVException.Corruption> check(ObjectStore objects, String name)
            throws IOException {
        try {
            if (prefixes.isEmpty()) {
                objects.read(name);
            } else {
                checkPrefixes(objects.unchunked(name));
            }
            return Optional.empty();
        } catch (LogKVException.Corruption problem) {
            return Optional.of(problem);
        }
    }

    private void checkPrefixes(ByteSource file) throws IOException {
        CRC32C checksum = new CRC32C();
        long checked = 0;
        for (StoredFile prefix :
                prefixes.stream().sorted(Comparator.comparingLong(StoredFile::bytes)).toList()) {
            for (long at = checked; at < prefix.bytes(); at += Chunk.BYTES_MAX) {
                checksum.update(file.read(at, Chunk.bytesAt(at, prefix.bytes())));
            }
            if ((int) checksum.getValue() != prefix.checksum()) {
                throw new LogKVException.Corruption(
                        prefix.name(),
                        checked,
                        "checksum mismatch in the bytes up to offset " + prefix.bytes());
            }
            checked = prefix.bytes();
        }
    }
}
