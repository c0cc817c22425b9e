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
 * Tracks the repository's files for each log segment number. There is usually one, but there are
 * several variants if stores diverged after a restore. Engine threads only, with the repository
 * locked.
 */
final class LogVariants {

    private final Directory repository;

    /** File names by segment number. */
    private final Map<Long, List<String>> names = new HashMap<>();

    /** The longest prefix of each file that a backup references, by file name. */
    private final Map<String, StoredFile> known = new HashMap<>();

    /** A part that references each file, by file name; it records the file's header fields. */
    private final Map<String, StoredPart> parts = new HashMap<>();

    /** The store id of each file in {@link #parts}. */
    private final Map<String, UUID> storeIds = new HashMap<>();

    /** Whether all backups are readable. Only then may unreferenced bytes be overwritten. */
    private final boolean isComplete;

    LogVariants(Directory repository, RepositoryListing contents) {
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
        all.addAll(known.keySet()); // never reuse a missing file's name for other contents
        for (String name : all) {
            if (RepositoryFiles.isStored(name) && RepositoryFiles.isLog(name)) {
                names(RepositoryFiles.storeNumber(name)).add(name);
            }
        }
    }

    /** Returns whether a header is consistent with what the backups record about a file. */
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

    /** Records a referenced prefix of a file, keeping the longest. */
    void learn(StoredFile file) {
        known.merge(file.name(), file, (a, b) -> a.bytes() >= b.bytes() ? a : b);
    }

    /**
     * Returns the variants of a segment with their referenced lengths, longest first. They may be
     * corrupt or missing.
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

    /** Creates an empty file for a new variant of a segment. */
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
