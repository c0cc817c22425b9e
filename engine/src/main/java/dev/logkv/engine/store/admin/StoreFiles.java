package dev.logkv.engine.store.admin;

import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.engine.tree.version.TokenFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The files in a store's directory, classified by name.
 *
 * @param manifests the manifest numbers, ascending
 * @param tables the table numbers, ascending
 * @param segments the log segment numbers, ascending
 * @param values the value segment numbers, ascending
 * @param unfinished the names of temporary files left by a crash
 * @param holds the names of hold files
 * @param unknown the names of files that do not belong to a store
 */
record StoreFiles(
        List<Long> manifests,
        List<Long> tables,
        List<Long> segments,
        List<Long> values,
        List<String> unfinished,
        List<String> holds,
        List<String> unknown) {

    private static final String UNFINISHED = ".tmp";

    /** Returns whether the segments with the given ids all exist. */
    boolean hasSegments(Set<Long> ids) {
        Set<Long> there = new HashSet<>(segments);
        values.forEach(number -> there.add(SegmentId.ofValues(number)));
        return there.containsAll(ids);
    }

    static StoreFiles of(Directory directory) throws IOException {
        StoreFiles files =
                new StoreFiles(
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>());
        for (String name : directory.list()) {
            if (LoadedFiles.isFile(name)) {
                continue; // A bulk load's file that is retained only for log readers.
            }
            if (name.equals(TokenFile.NAME)) {
                continue; // The index token has no data, and a repaired store must not inherit it.
            }
            if (Holds.isFile(name)) {
                files.holds.add(name);
            } else if (name.endsWith(UNFINISHED)
                    && files.add(name.substring(0, name.length() - UNFINISHED.length()), false)) {
                files.unfinished.add(name);
            } else if (!files.add(name, true)) {
                files.unknown.add(name);
            }
        }
        return files;
    }

    /**
     * Returns whether a name is that of a store file, and records its number if {@code isCounted}.
     */
    private boolean add(String name, boolean isCounted) {
        return add(ManifestFiles.number(name).orElse(-1), manifests, isCounted)
                || add(TableFiles.number(name).orElse(-1), tables, isCounted)
                || add(SegmentFiles.number(name).orElse(-1), segments, isCounted)
                || add(SegmentFiles.valuesNumber(name).orElse(-1), values, isCounted);
    }

    private static boolean add(long number, List<Long> numbers, boolean isCounted) {
        if (number >= 0 && isCounted) {
            numbers.add(number);
        }
        return number >= 0;
    }

    /** Returns whether the directory has no store files. */
    boolean isEmpty() {
        return manifests.isEmpty() && tables.isEmpty() && segments.isEmpty() && values.isEmpty();
    }
}
