package dev.logkv.engine.backup;

import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The files that a repository has of each segment of the log: mostly one, and more where stores
 * went different ways after a restore. Engine threads only, with the repository locked.
 */
final class LogVariants {

    private final Directory repository;

    /** Names by the number of the segment. */
    private final Map<Long, List<String>> names = new HashMap<>();

    /** How much of each file backups have, by its name. */
    private final Map<String, StoredFile> known = new HashMap<>();

    /** A part that a backup has of each file, by its name; it tells what the header was. */
    private final Map<String, StoredPart> parts = new HashMap<>();

    /** The store that each of those belongs to. */
    private final Map<String, UUID> storeIds = new HashMap<>();

    /** Whether what no backup has can be written over: not if one of the backups cannot be read. */
    private final boolean isComplete;

    LogVariants(Directory repository, Contents contents) {
        this.repository = repository;
        this.isComplete = contents.damaged().isEmpty();
        for (StoredBackup backup : contents.backups()) {
            backup.files().forEach(this::learn);
            for (StoredPart part : backup.parts()) {
                learn(part.file());
                parts.put(part.file().name(), part);
                storeIds.put(part.file().name(), backup.storeId());
            }
        }
        Set<String> all = new TreeSet<>(contents.names());
        all.addAll(known.keySet()); // the name of a missing file is not given to another content
        for (String name : all) {
            if (RepositoryFiles.isStored(name) && RepositoryFiles.isLog(name)) {
                names(RepositoryFiles.storeNumber(name)).add(name);
            }
        }
    }

    /** Returns whether a header agrees with what the backups record of a file's. */
    boolean mayBeginWith(String name, SegmentHeader header) {
        StoredPart part = parts.get(name);
        return part == null
                || (header.storeId().equals(storeIds.get(name))
                        && part.begin().equals(LogAnchor.at(header))
                        && part.createdMillis() == header.createdMillis());
    }

    private List<String> names(long number) {
        return names.computeIfAbsent(number, _ -> new ArrayList<>());
    }

    /** Remembers that more of a file counts. */
    void learn(StoredFile file) {
        known.merge(file.name(), file, (a, b) -> a.bytes() >= b.bytes() ? a : b);
    }

    /**
     * Returns the files that a segment may be in, as far as they count, the longest first. They may
     * be corrupt or missing.
     */
    List<StoredFile> of(long number) throws IOException {
        List<StoredFile> found = new ArrayList<>();
        for (String name : names(number)) {
            StoredFile file = known.getOrDefault(name, new StoredFile(name, 0, 0));
            try (StoreFile stored = isComplete ? null : repository.openIfPresent(name)) {
                found.add(
                        stored != null && stored.size() > file.bytes()
                                ? new StoredFile(name, stored.size(), 0)
                                : file);
            }
        }
        found.sort(Comparator.comparingLong(StoredFile::bytes).reversed());
        return found;
    }

    /** Makes another file for a segment. */
    StoredFile add(long number) throws IOException {
        List<String> others = names(number);
        int variant = 1;
        while (others.contains(RepositoryFiles.logName(number, variant))) {
            variant++;
        }
        String name = RepositoryFiles.logName(number, variant);
        repository.create(name).close();
        others.add(name);
        return new StoredFile(name, 0, 0);
    }
}
