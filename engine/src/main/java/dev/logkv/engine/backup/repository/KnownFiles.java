package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.log.SegmentFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The backed-up files that a new backup can reuse, by their names in the store. If copies of a
 * store have diverged, one name has several files with different contents, called variants. Not
 * thread-safe.
 */
public final class KnownFiles {
    private final Map<String, List<StoredFile>> files = new HashMap<>();

    KnownFiles(List<StoredBackup> backups) {
        backups.stream().flatMap(StoredBackup::references).distinct().forEach(this::add);
    }

    /**
     * Adds a file whose objects exist. Of each variant of a log segment, only the longest prefix is
     * kept.
     */
    public void add(StoredFile file) {
        String name = RepositoryFiles.storeName(file.name());
        List<StoredFile> others = files.computeIfAbsent(name, _ -> new ArrayList<>());
        if (RepositoryFiles.isLog(file.name())) {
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
