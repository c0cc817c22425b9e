package dev.logkv.engine.store.admin;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableInspection;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.StoredManifest;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The part of a verification that checks tables and the values that they point to. Closing releases
 * the files.
 */
final class TablesCheck implements AutoCloseable {

    private final Directory directory;
    private final Findings findings;
    private final Arena arena;
    private final StoredValues values;

    /**
     * The mapping of each opened table, by number. The {@link Table} objects are not kept, because
     * they take memory for each block once they have been read.
     */
    private final Map<Long, MemorySegment> mappings = new HashMap<>();

    private @Nullable UUID storeId;

    /** The number of operations in the current table whose values are unreadable. */
    private long valuesCorrupt;

    TablesCheck(Directory directory, Findings findings) {
        this.directory = directory;
        this.findings = findings;
        this.arena = directory.newArena();
        this.values = new StoredValues(directory);
    }

    /** Adds the size of a version's tables and segments to the expected total. */
    void expect(Version version, List<Long> present) throws IOException {
        for (Run run : version.runs()) {
            for (TableMeta meta : run.tables()) {
                if (present.contains(meta.number())) {
                    findings.expect(size(TableFiles.name(meta.number())));
                }
            }
        }
        for (SegmentMeta segment : version.segments()) {
            findings.expect(segment.fileBytes());
        }
        findings.expect(RunOrder.bytes(version));
    }

    /** Checks the tables and segments that a manifest lists, and the order of the sorted runs. */
    void listed(StoredManifest manifest, List<Long> present) throws IOException {
        storeId = manifest.storeId();
        boolean isWhole = true;
        for (Run run : manifest.version().runs()) {
            for (TableMeta meta : run.tables()) {
                if (present.contains(meta.number())) {
                    isWhole &= listed(meta, manifest);
                } else {
                    findings.problem(
                            TableFiles.name(meta.number()),
                            0,
                            "the file is missing, but the manifest lists it");
                    isWhole = false;
                }
            }
        }
        if (isWhole) {
            new RunOrder(manifest.version(), this::table, findings).check();
        }
        findings.reread(RunOrder.bytes(manifest.version()));
        for (SegmentMeta segment : manifest.version().segments()) {
            listed(segment, manifest.storeId());
        }
    }

    /** Checks a segment itself; the values that tables point to were checked with those tables. */
    private void listed(SegmentMeta meta, UUID id) {
        try {
            ValueSegment segment = values.segment(meta.id());
            segment.check(id, meta.fileBytes());
            LogKVException.Corruption problem = segment.inspect();
            if (problem != null && !findings.isCorrupt(segment.name())) {
                findings.problem(problem);
            }
        } catch (LogKVException.Corruption problem) {
            findings.problem(problem);
        } catch (IOException e) {
            String name = SegmentFiles.name(meta.id());
            findings.problem(name, 0, "it cannot be read: " + e.getMessage());
        }
        findings.read(1, meta.fileBytes());
    }

    private boolean listed(TableMeta meta, StoredManifest manifest) throws IOException {
        String name = TableFiles.name(meta.number());
        Table table = open(meta.number(), manifest.storeId());
        if (table != null) {
            long before = inspect(table, meta);
            if (!table.properties().equals(meta.properties())
                    || table.hashSeed() != manifest.hashSeed()) {
                findings.problem(
                        name, 0, "it is not the table that the manifest lists with this number");
            } else if (before != meta.cutEntries() && !findings.isCorrupt(name)) {
                findings.problem(
                        name,
                        0,
                        String.format(
                                Locale.ROOT,
                                "%,d entries precede its first live key, but the"
                                        + " manifest says %,d",
                                before,
                                meta.cutEntries()));
            }
        }
        findings.read(1, size(TableFiles.name(meta.number())));
        return !findings.isCorrupt(name);
    }

    /** Checks tables individually, without a manifest. */
    void each(List<Long> numbers) throws IOException {
        for (long number : numbers) {
            findings.expect(size(TableFiles.name(number)));
        }
        for (long number : numbers) {
            Table table = open(number, storeId);
            if (table != null) {
                storeId = table.storeId();
                inspect(table, TableMeta.whole(number, table.properties()));
            }
            findings.read(1, size(TableFiles.name(number)));
        }
    }

    /** Returns the store id of the tables, or null if unknown. */
    @Nullable UUID storeId() {
        return storeId;
    }

    /**
     * Verifies a table, and returns the number of entries in the prefix that compaction has
     * consumed.
     */
    private long inspect(Table table, TableMeta meta) {
        valuesCorrupt = 0;
        try {
            TableInspection.Entries read =
                    new TableInspection(table, meta.cutFrom(), this::checkValue, findings::problem)
                            .run(findings::reading);
            findings.operations(read.after() - valuesCorrupt);
            findings.buckets().add(table);
            return read.before();
        } catch (InternalError e) {
            findings.problem(table.name(), 0, "it cannot be read: " + e.getMessage());
        }
        return 0;
    }

    private void checkValue(Operation operation) {
        try {
            values.check(operation);
        } catch (LogKVException.Corruption problem) {
            BucketKey place = BucketKey.of(operation);
            findings.problem(
                    new Loss(problem.file(), problem.offset(), problem.problem(), 1, place, place));
            valuesCorrupt++;
        }
    }

    private @Nullable Table open(long number, @Nullable UUID expectedId) {
        try {
            Table table = Table.open(directory, number, expectedId, arena, null);
            mappings.put(number, table.bytes());
            return table;
        } catch (LogKVException.Corruption problem) {
            findings.problem(problem);
        } catch (IOException e) {
            findings.problem(TableFiles.name(number), 0, "it cannot be read: " + e.getMessage());
        }
        return null;
    }

    private Table table(long number) {
        MemorySegment bytes = Objects.requireNonNull(mappings.get(number));
        return Table.of(bytes, TableFiles.name(number), number, storeId, null);
    }

    private long size(String name) throws IOException {
        try (StoreFile file = directory.open(name)) {
            return file.size();
        }
    }

    @Override
    public void close() {
        arena.close();
        values.close();
    }
}
