package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.codec.NumberedName;
import dev.logkv.engine.log.SegmentFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The backed-up files that a new backup can reuse, by their names in the store. If copies of a
 * store have diverged, one name has several files with different contents, called variants. Not
 * thread-safe.
 */
public final class KnownFiles {
    private final Map<String, List<StoredFile>> files = new HashMap<>();

    /**
     * The longest prefix of each log file that is stored as a single object (format version 1 or
     * 2), by name. An entry stays even if the same log is later stored in chunks.
     */
    private final NavigableMap<String, StoredFile> unchunkedLogs = new TreeMap<>();

    KnownFiles(List<StoredBackup> backups) {
        backups.stream().flatMap(StoredBackup::references).distinct().forEach(this::add);
    }

    /**
     * Adds a file whose objects exist. Of each variant of a log segment, only the longest prefix is
     * kept.
     */
    public void add(StoredFile file) {
        List<StoredFile> others =
                files.computeIfAbsent(
                        RepositoryFiles.storeName(file.name()), ignored -> new ArrayList<>());
        if (RepositoryFiles.isLog(file.name())) {
            if (file.chunks().isEmpty()) {
                unchunkedLogs.merge(file.name(), file, (a, b) -> a.bytes() >= b.bytes() ? a : b);
            }
            others.removeIf(
                    other -> other.name().equals(file.name()) && other.bytes() <= file.bytes());
            if (others.stream().anyMatch(other -> other.name().equals(file.name()))) {
                return;
            }
        }
        others.add(file);
    }

    /** Returns the candidates for a store's file, longest first. */
    public List<StoredFile> of(String storeName) {
        return files.getOrDefault(storeName, List.of()).stream()
                .sorted(Comparator.comparingLong(StoredFile::bytes).reversed())
                .toList();
    }

    /** Returns the variants of a log segment from format version 1 or 2. */
    public List<StoredFile> unchunkedLogs(long number) {
        String prefix = NumberedName.of(number, "-");
        return List.copyOf(unchunkedLogs.subMap(prefix, prefix + Character.MAX_VALUE).values());
    }

    /** Returns the name for a new variant of a log segment. */
    public String newVariant(long number) {
        List<String> taken = of(SegmentFiles.name(number)).stream().map(StoredFile::name).toList();
        int variant = 1;
        while (taken.contains(RepositoryFiles.logName(number, variant))) {
            variant++;
        }
        return RepositoryFiles.logName(number, variant);
    }
}
