package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The information that repair can recover from a corrupt manifest, using all intact records before
 * and after the corruption. It is not a complete version, but for most tables it shows whether they
 * are live, already compacted away, or partly compacted (cut).
 */
public final class ManifestSalvage {

    private final Map<Long, TableMeta> tables = new HashMap<>();
    private final Set<Long> removed = new HashSet<>();
    private final Set<Long> segments = new HashSet<>();
    private @Nullable LogAnchor anchor;

    private ManifestSalvage() {}

    /** Returns an empty result, for a store without a manifest. */
    public static ManifestSalvage nothing() {
        return new ManifestSalvage();
    }

    /** Returns the information in a complete version. */
    public static ManifestSalvage of(Version version) {
        ManifestSalvage all = new ManifestSalvage();
        for (Run run : version.runs()) {
            run.tables().forEach(table -> all.tables.put(table.number(), table));
        }
        version.segments().forEach(segment -> all.segments.add(segment.id()));
        all.anchor = version.log();
        return all;
    }

    /**
     * Reads the intact records of a manifest.
     *
     * @param storeId id of the store, as known from its other files
     */
    public static ManifestSalvage read(Directory directory, long number, UUID storeId)
            throws IOException {
        String name = ManifestFiles.name(number);
        ManifestSalvage found = new ManifestSalvage();
        byte[] bytes;
        try (StoreFile file = directory.open(name)) {
            bytes = ManifestFile.read(file);
        } catch (LogKVException.Corruption tooLong) {
            return found;
        }
        // The stored header may be corrupt, so make one up. Record checksums depend only on its
        // store id and file number.
        ManifestHeader header = new ManifestHeader(storeId, number, 0, bytes.length);
        ManifestScanner scanner = new ManifestScanner(name, bytes, header);
        while (scanner.nextAnywhere()) {
            try {
                scanner.changes().forEach(found::apply);
            } catch (LogKVException.Corruption unreadable) {
                // Skip the record: its checksum is valid, but this release cannot parse its
                // content.
            }
        }
        return found;
    }

    private void apply(VersionChange change) {
        switch (change) {
            case VersionChange.AddTable(long run, TableMeta table) -> {
                tables.put(table.number(), table);
                removed.remove(table.number());
            }
            case VersionChange.RemoveTable(long run, long number) -> {
                tables.remove(number);
                removed.add(number);
            }
            case VersionChange.CutTable cut ->
                    tables.computeIfPresent(
                            cut.number(),
                            (ignored, table) ->
                                    table.cut(cut.from(), cut.cutEntries(), cut.cutReferences()));
            case VersionChange.MoveLog(LogAnchor moved) -> anchor = moved;
            case VersionChange.AddRun ignored -> {}
            case VersionChange.RemoveRun ignored -> {}
            case VersionChange.MergeInto ignored -> {}
            case VersionChange.AddSegment ignored -> {}
            case VersionChange.Branch ignored -> {}
        }
    }

    /** Returns the tables that were added and not removed, as far as is known. */
    public List<TableMeta> tables() {
        return List.copyOf(tables.values());
    }

    /** Returns the metadata of a table, or null if it is unknown. */
    public @Nullable TableMeta table(long number) {
        return tables.get(number);
    }

    /**
     * Returns the ids of the value segments that the tables point to. Empty unless this was made
     * from a complete version.
     */
    public Set<Long> segments() {
        return Set.copyOf(segments);
    }

    /** Returns whether a table is known to have been removed from the store. */
    public boolean isRemoved(long number) {
        return removed.contains(number);
    }

    /** Returns the last known start of the log, or null if no intact record states it. */
    public @Nullable LogAnchor anchor() {
        return anchor;
    }
}
