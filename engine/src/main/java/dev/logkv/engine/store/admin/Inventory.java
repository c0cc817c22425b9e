package dev.logkv.engine.store.admin;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.tree.version.ManifestFiles;
import dev.logkv.engine.tree.version.ManifestSalvage;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.TableMeta;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The files that a repair reads from a corrupt store. An intact manifest lists them. If the
 * manifest is corrupt, its intact records account for most tables, and any other tables in the
 * directory are included as found.
 *
 * @param storeId the store id
 * @param tables the tables to read
 * @param anchor the start of the log, or null if unknown
 * @param isAsFound whether tables that no manifest lists are included
 */
record Inventory(
        UUID storeId, List<FoundTable> tables, @Nullable LogAnchor anchor, boolean isAsFound) {

    private static final int HEADER_BYTES_MAX = 256;

    /**
     * A table that exists in the directory.
     *
     * @param known its properties according to the manifest, or null
     * @param from its first live key if compaction has consumed a prefix, otherwise null
     */
    record FoundTable(long number, @Nullable TableProperties known, @Nullable BucketKey from) {}

    /**
     * Takes the inventory of a directory.
     *
     * @throws LogKVException.Corruption if no file reveals the store id
     * @throws LogKVException.UnsupportedFormat if a newer release wrote the manifest
     */
    static Inventory of(Directory directory, StoreFiles files, RepairReport report)
            throws IOException {
        StoredManifest manifest = wholeManifest(directory, files, report);
        UUID storeId = manifest != null ? manifest.storeId() : mostFrequentId(directory, files);
        ManifestSalvage known;
        if (manifest != null) {
            known = ManifestSalvage.of(manifest.version());
        } else if (files.manifests().isEmpty()) {
            known = ManifestSalvage.nothing();
        } else {
            known = ManifestSalvage.read(directory, files.manifests().getLast(), storeId);
        }
        boolean anyMissing = missing(known, files, report);
        boolean asFound = manifest == null || (anyMissing && hasMore(known, files));
        if (asFound) {
            report.doubt(
                    manifest == null
                            ? "there is no intact manifest to list the files of the"
                                    + " store. All tables and segments were used. If one of"
                                    + " them was obsolete and awaiting deletion, some keys may"
                                    + " have older values, or deleted keys may be back"
                            : "the manifest lists files that are missing, and does not list tables"
                                    + " that exist. Its last change may be lost. These tables were"
                                    + " used; if they did not belong to the store, some keys may"
                                    + " have older values, or deleted keys may be back");
        }
        List<FoundTable> tables = new ArrayList<>();
        for (long number : files.tables()) {
            TableMeta meta = known.table(number);
            if (meta != null) {
                tables.add(new FoundTable(number, meta.properties(), meta.cutFrom()));
            } else if (asFound && !known.isRemoved(number)) {
                tables.add(new FoundTable(number, null, null));
            }
        }
        return new Inventory(storeId, tables, known.anchor(), asFound);
    }

    private static @Nullable StoredManifest wholeManifest(
            Directory directory, StoreFiles files, RepairReport report) throws IOException {
        if (files.manifests().isEmpty()) {
            report.lost(Loss.anywhere(ManifestFiles.name(1), 0, "the file is missing", 0));
            return null;
        }
        try {
            StoredManifest manifest = StoredManifest.newest(directory);
            if (manifest != null && manifest.torn() != null) {
                report.note(
                        "%s: its last change, at offset %s, is incomplete: %s"
                                .formatted(manifest.name(), manifest.end(), manifest.torn()));
            }
            if (manifest != null
                    && manifest.lastSegment() != 0
                    && !files.segments().contains(manifest.lastSegment())) {
                report.lost(
                        Loss.anywhere(
                                SegmentFiles.name(manifest.lastSegment()),
                                0,
                                "the file is missing",
                                Loss.UNKNOWN));
            }
            return manifest;
        } catch (LogKVException.Corruption problem) {
            report.lost(Loss.anywhere(problem.file(), problem.offset(), problem.problem(), 0));
            return null;
        }
    }

    /**
     * Reports missing tables as losses, and returns whether any file that the manifest lists is
     * missing.
     */
    private static boolean missing(ManifestSalvage known, StoreFiles files, RepairReport report) {
        LogAnchor anchor = known.anchor();
        boolean any =
                anchor != null
                        && !files.segments().contains(anchor.number())
                        && !(anchor.equals(LogAnchor.FIRST) && files.segments().isEmpty());
        any |= !files.hasSegments(known.segments());
        List<TableMeta> metas = new ArrayList<>(known.tables());
        metas.sort(Comparator.comparingLong(TableMeta::number));
        for (TableMeta meta : metas) {
            if (!files.tables().contains(meta.number())) {
                report.lost(
                        new Loss(
                                TableFiles.name(meta.number()),
                                0,
                                "the file is missing",
                                meta.entries() + meta.properties().rangeDeletions(),
                                meta.first(),
                                meta.last()));
                any = true;
            }
        }
        return any;
    }

    /** Returns whether the directory has tables that the manifest does not list. */
    private static boolean hasMore(ManifestSalvage known, StoreFiles files) {
        return files.tables().stream().anyMatch(number -> known.table(number) == null);
    }

    /** Returns the store id that occurs in the most file headers. */
    private static UUID mostFrequentId(Directory directory, StoreFiles files) throws IOException {
        List<String> names = new ArrayList<>();
        files.manifests().forEach(number -> names.add(ManifestFiles.name(number)));
        files.tables().forEach(number -> names.add(TableFiles.name(number)));
        files.segments().forEach(number -> names.add(SegmentFiles.name(number)));
        files.values().forEach(number -> names.add(SegmentFiles.name(SegmentId.ofValues(number))));
        Map<UUID, Integer> counts = new HashMap<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment header = arena.allocate(HEADER_BYTES_MAX);
            for (String name : names) {
                try (StoreFile file = directory.open(name)) {
                    MemorySegment read = header.asSlice(0, file.read(0, header));
                    if (Envelope.isIntact(read)) {
                        counts.merge(Envelope.storeId(read), 1, Integer::sum);
                    }
                }
            }
        }
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElseThrow(() ->
                        new LogKVException.Corruption(
                                names.getFirst(),
                                0,
                                "no file has an intact header, so nothing can" + " be repaired"));
    }
}
