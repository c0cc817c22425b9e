package dev.logkv.engine.store.admin;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.ProgressListener;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.MergingCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.SalvageDirectory;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.recovery.StoredLog;
import dev.logkv.engine.log.retention.Hold;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.table.StoredCompression;
import dev.logkv.engine.table.TableSalvage;
import dev.logkv.engine.table.format.Compressors;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.table.write.TableWriter;
import dev.logkv.engine.tree.compaction.Fate;
import dev.logkv.engine.tree.compaction.Retention;
import dev.logkv.engine.tree.compaction.TableOutputs;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.compaction.ValueOutput;
import dev.logkv.engine.tree.compaction.ValueSettings;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.version.Edit;
import dev.logkv.engine.tree.version.Manifest;
import dev.logkv.engine.tree.version.StoreIds;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Salvages the intact data of a corrupt store into a new store, without modifying the original.
 * Engine threads only.
 *
 * <p>Tables and log are merged as in a compaction into the bottom level. The newest version of each
 * key is kept, and tombstones are applied and dropped. Expired values are left for the new store to
 * drop. The result is one sorted run at the bottom level, with an empty log and a new store id. The
 * manifest is written last, so an interrupted repair does not leave a store.
 *
 * <p>It needs as much memory as opening the store: memtables for the log, and the tables' fences.
 */
final class StoreRepair {

    /** A single snapshot that sees everything. */
    private static final long[] EVERYTHING = {Long.MAX_VALUE};

    /**
     * The start of the new store's log. The repaired data counts as operation 1, so a feed that
     * starts before it is reported as lost instead of appearing complete.
     */
    private static final LogAnchor START = new LogAnchor(1, 2, 0, 0, 0, 0);

    private final Directory source;
    private final StoreFiles files;
    private final Directory target;
    private final long nowMillis;
    private TableSettings settings;
    private final long tableBytes = Options.defaults().tableBytes();
    private final RepairReport report = new RepairReport();
    private final RepairProgress progress;
    private final AtomicLong numbers = new AtomicLong(1);
    private final List<EntryCursor> cursors = new ArrayList<>();
    private final List<RangeDeletion> deletions = new ArrayList<>();
    private final List<VersionChange> segments = new ArrayList<>();
    private final List<StoredCompression.Found> compressions = new ArrayList<>();
    private final RepairedCatalog catalog = new RepairedCatalog();
    private long sequenceMax;
    private long logSegmentMax;

    /**
     * The unreported loss of the last operation whose value was missing, or null. {@link
     * #missingSequence} is that operation's age, as defined by {@link AgedCursor}.
     */
    private @Nullable Loss missing;

    private long missingSequence;

    /**
     * Prepares a repair.
     *
     * @param target an empty directory, locked like the source
     * @param storeId a random id, combined with the original's to form the new store id
     * @param nowMillis the creation time of the new log, in milliseconds since the epoch
     */
    StoreRepair(
            Directory source,
            StoreFiles files,
            Directory target,
            UUID storeId,
            long hashSeed,
            long nowMillis,
            ProgressListener listener) {
        this.nowMillis = nowMillis;
        this.source =
                new SalvageDirectory(
                        source,
                        ignored -> true,
                        (file, offset, reason) ->
                                report.doubt(
                                        ("%s cannot be read at offset %s, and is"
                                                        + " treated as corrupt there: %s")
                                                .formatted(file, offset, reason)));
        this.files = files;
        this.target = target;
        this.settings = new TableSettings(storeId, hashSeed, TableSettings.BATCH_BYTES, null);
        this.progress = new RepairProgress(listener);
    }

    /**
     * Repairs the store. The result is durable on return.
     *
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one of the files
     */
    RepairReport run() throws IOException {
        Inventory inventory = Inventory.of(source, files, report);
        try (Arena arena = source.newArena()) {
            progress.expect(source, inventory.tables(), files.segments());
            for (Inventory.FoundTable table : inventory.tables()) {
                open(table, inventory.storeId(), arena);
            }
            settings =
                    new TableSettings(
                            StoreIds.repaired(inventory.storeId(), settings.storeId()),
                            settings.hashSeed(),
                            settings.batchBytes(),
                            Compressors.of(StoredCompression.of(compressions)));
            LogAnchor anchor = anchor(inventory);
            try (StoredLog log =
                            StoredLog.open(
                                    source, anchor == null ? logSegmentMax + 1 : anchor.number());
                    LogMemtables memtables = new LogMemtables()) {
                readLog(log, inventory.storeId(), anchor, memtables);
                progress.examined(log.bytes());
                for (Memtable memtable : memtables.memtables()) {
                    add(
                            memtable.cursor(Long.MAX_VALUE),
                            0,
                            memtable.rangeDeletions().between(0, Long.MAX_VALUE));
                }
                write(inventory.isAsFound());
            }
        } catch (InternalError e) {
            throw new IOException("cannot read the store being repaired", e);
        }
        if (!LostFeeds.namesIn(source).isEmpty()) {
            report.note("named feeds cannot resume in the repaired store, and are marked as lost");
        }
        files.unknown()
                .forEach(name -> report.note(name + " is not a file of a store, and is left out"));
        return report;
    }

    /**
     * Returns the start of the log, or null if it is unknown. An outdated manifest names a segment
     * that has since been flushed, so the tables may have newer operations than that segment. The
     * manifest counts as outdated if a segment is missing between its start of the log and the
     * newest segment that tables point into.
     */
    private @Nullable LogAnchor anchor(Inventory inventory) {
        LogAnchor anchor = inventory.anchor();
        if (anchor != null && inventory.isAsFound()) {
            for (long number = anchor.number(); number <= logSegmentMax; number++) {
                if (!files.segments().contains(number)) {
                    report.doubt(
                            ("log segment %s is missing. All segments up to %s were"
                                            + " skipped, and any data stored only in them is lost")
                                    .formatted(number, logSegmentMax));
                    return null;
                }
            }
        }
        return anchor;
    }

    private void open(Inventory.FoundTable found, UUID storeId, Arena arena) {
        TableSalvage table =
                TableSalvage.open(
                        source,
                        found.number(),
                        storeId,
                        found.known(),
                        found.from(),
                        arena,
                        report::lost);
        if (table != null) {
            add(table.entries(), found.number(), table.rangeDeletions());
            sequenceMax = Math.max(sequenceMax, table.sequenceMax());
            logSegmentMax = Math.max(logSegmentMax, table.logSegmentMax());
            progress.examined(table.table().bytes().byteSize());
            compressions.add(table.table().compression());
            if (!table.hasStoredChecksums()) {
                report.doubt(
                        "the end of "
                                + TableFiles.name(found.number())
                                + " is missing, and with it the checksums of its data."
                                + " The complete entries before that were copied, but"
                                + " corruption in them cannot be detected");
            }
        }
    }

    private void add(EntryCursor entries, long number, List<RangeDeletion> rangeDeletions) {
        cursors.add(new AgedCursor(entries, number));
        rangeDeletions.forEach(deletion -> deletions.add(AgedCursor.aged(deletion)));
    }

    /**
     * Reads the log. If recovery would accept it, this reads the same records as recovery.
     * Otherwise it reads all intact records, even those after corruption.
     */
    private void readLog(
            StoredLog log, UUID storeId, @Nullable LogAnchor known, LogMemtables memtables)
            throws IOException {
        LogAnchor anchor = known != null ? known : log.anchor();
        if (anchor != null) {
            try {
                Event.TailCut cut = log.inspect(storeId, anchor, memtables);
                if (cut != null) {
                    report.note(cut.file() + ": " + StoreVerifier.words(cut));
                }
                return;
            } catch (LogKVException.Corruption damaged) {
                memtables.close(); // start over in salvage mode
            }
        }
        log.salvage(storeId, anchor, sequenceMax + 1, memtables, report::lost, report::lost);
    }

    private void write(boolean isAsFound) throws IOException {
        EntryCursor merged = MergingCursor.of(cursors, false);
        RangeDeletions all = RangeDeletions.of(deletions);
        boolean found = readCatalog(merged, all);
        List<TableMeta> tables = new ArrayList<>(writeTables(merged, found, all, isAsFound));
        catalog.complete(report);
        report.operations(tables.stream().mapToLong(TableMeta::entries).sum() + catalog.size());
        if (!catalog.isEmpty()) {
            tables.add(writeCatalog());
        }
        tables.sort(Comparator.comparing(TableMeta::first));
        SegmentFactory.writeFirst(target, START, settings.storeId(), nowMillis);
        LostFeeds.mark(target, settings.storeId(), LostFeeds.namesIn(source), nowMillis);
        markBackupHolds();
        target.sync();
        Manifest.create(target, settings.storeId(), settings.hashSeed(), version(tables)).close();
    }

    /** Makes the new store keep its log as the old one did, once it is backed up. */
    private void markBackupHolds() throws IOException {
        Holds holds = new Holds(source);
        for (String name : holds.names()) {
            Hold old = name.startsWith(Hold.BACKUP_PREFIX) ? readHold(holds, name) : null;
            if (old != null) {
                Hold hold = Hold.marker(name, settings.storeId(), nowMillis);
                new Holds(target).put(hold.withLimits(old.bytesMax(), old.ageMillisMax()));
            }
        }
    }

    private @Nullable Hold readHold(Holds holds, String name) {
        try {
            return holds.read(name);
        } catch (IOException | LogKVException unreadable) {
            report.note(
                    "the hold '%s', which retains the log for backups, is unreadable: set --keep-log (Backup.keepLog) again"
                            .formatted(name));
            return null;
        }
    }

    private Version version(List<TableMeta> tables) {
        List<VersionChange> changes = new ArrayList<>(segments);
        if (!tables.isEmpty()) {
            long run = numbers.getAndIncrement();
            changes.add(new VersionChange.AddRun(run, Version.BOTTOM));
            tables.forEach(table -> changes.add(new VersionChange.AddTable(run, table)));
        }
        return new Version(START, 1, List.of(), List.of(), Version.TRUNK).apply(new Edit(changes));
    }

    /** Reads the catalog; returns whether the cursor is at an entry after it. */
    private boolean readCatalog(EntryCursor merged, RangeDeletions all) {
        Retention retention = retention(all);
        Twins twins = new Twins(retention);
        while (merged.next()) {
            Operation operation = merged.operation();
            if (operation.bucket() != CatalogLayout.CATALOG_ID) {
                return true;
            }
            long sequence = merged.sequence();
            report.buckets().add(operation, sequence);
            if (operation.kind() != OperationKind.DELETE_RANGE
                    && !twins.isTwin(operation, sequence)
                    && retention.decide(operation, sequence) == Fate.KEPT) {
                catalog.add(operation);
            }
        }
        return false;
    }

    /**
     * Writes the merged entries to new tables. If the input includes tables that no manifest lists
     * ({@code isAsFound}), such a table may be the output of an unfinished flush or compaction
     * whose values never reached the disk. Another file then has the same operation with its value.
     */
    private List<TableMeta> writeTables(
            EntryCursor merged, boolean atEntry, RangeDeletions all, boolean isAsFound)
            throws IOException {
        Retention retention = retention(all);
        Twins twins = new Twins(retention);
        try (StoredValues values = new StoredValues(source);
                TableOutputs outputs =
                        new TableOutputs(
                                tools(), retention, output(values), WorkControl.neverCancelled())) {
            for (boolean found = atEntry; found; found = merged.next()) {
                Operation operation = merged.operation();
                long sequence = merged.sequence();
                catalog.seen(operation.bucket());
                progress.written(operation);
                if (operation.kind() == OperationKind.DELETE_RANGE
                        || twins.isTwin(operation, sequence)) {
                    continue;
                }
                if (isAsFound
                        && retention.startsKey(operation)
                        && isMissing(operation, sequence, values)) {
                    twins.forget();
                    continue;
                }
                Loss loss = isAsFound ? null : missingValue(operation, values);
                if (loss != null) {
                    report.lost(loss);
                    outputs.addUnreadable(operation, sequence);
                    continue;
                }
                if (outputs.bytes() >= tableBytes && retention.startsKey(operation)) {
                    outputs.divide(BucketKey.of(operation));
                }
                if (outputs.add(operation, sequence) == Fate.KEPT) {
                    catalog.filled(operation.bucket());
                }
            }
            reportMissing();
            List<TableMeta> tables = outputs.finish(null);
            if (twins.any()) {
                report.doubt(
                        "some operations are in two files, so one file is probably an"
                                + " outdated copy from before a compaction");
            }
            segments.addAll(outputs.segments());
            return tables;
        }
    }

    /** Rewrites all values, inline or into value segments according to their length. */
    private ValueOutput output(StoredValues values) {
        return new ValueOutput(
                tools(), 0, values::segment, ignored -> true, ValueOutput.NO_SEGMENT);
    }

    private TreeTools tools() {
        return new TreeTools(
                target,
                settings,
                ValueSettings.of(Options.defaults()),
                TreeShape.of(tableBytes),
                numbers::getAndIncrement);
    }

    /**
     * Returns whether to skip an operation because its value, or that of a newer operation on its
     * key, is missing. The value counts as lost unless another file has the same operation with its
     * value.
     */
    private boolean isMissing(Operation operation, long sequence, StoredValues values) {
        Loss before = missing;
        if (before == null || !BucketKey.of(operation).equals(before.from())) {
            reportMissing();
            missing = missingValue(operation, values);
            missingSequence = sequence;
            return missing != null;
        }
        if (sequence != missingSequence && !AgedCursor.isSettled(missingSequence)) {
            return true;
        }
        missing = missingValue(operation, values) == null ? null : before;
        return missing != null;
    }

    private void reportMissing() {
        Loss loss = missing;
        if (loss != null) {
            report.lost(loss);
        }
        missing = null;
    }

    /** Returns the loss if an operation's separated value is unreadable, otherwise null. */
    private static @Nullable Loss missingValue(Operation operation, StoredValues values) {
        if (!operation.isSeparated()) {
            return null;
        }
        try {
            values.check(operation);
            return null;
        } catch (LogKVException.Corruption problem) {
            BucketKey place = BucketKey.of(operation);
            return new Loss(problem.file(), problem.offset(), problem.problem(), 1, place, place);
        }
    }

    private TableMeta writeCatalog() throws IOException {
        long number = numbers.getAndIncrement();
        try (TableWriter writer = TableWriter.create(target, number, settings)) {
            catalog.write(writer);
            return TableMeta.whole(number, writer.finish());
        }
    }

    /**
     * Returns the rules for dropping entries. They are those of a compaction into the bottom level,
     * except that nothing expires, because the clock may be wrong.
     */
    private static Retention retention(RangeDeletions all) {
        return new Retention(EVERYTHING, Long.MIN_VALUE, true, all);
    }

    /**
     * Detects duplicates of an operation, which may be in two tables, or in a table and the log.
     */
    private static final class Twins {

        private final Retention retention;
        private long last;
        private boolean any;

        Twins(Retention retention) {
            this.retention = retention;
        }

        boolean isTwin(Operation operation, long sequence) {
            boolean isTwin = sequence == last && !retention.startsKey(operation);
            last = sequence;
            any |= isTwin;
            return isTwin;
        }

        /** Forgets the last operation, which was skipped, so that its duplicate is accepted. */
        void forget() {
            last = -1;
        }

        boolean any() {
            return any;
        }
    }
}
