package dev.logkv.engine.store.background;

import dev.logkv.Compression;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.Residency;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.log.values.ValueSegments;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.read.ReadState;
import dev.logkv.engine.store.read.SkipHints;
import dev.logkv.engine.store.read.TableRun;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.store.write.OpenTable;
import dev.logkv.engine.store.write.Reclaimer;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.table.StoredCompression;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.compaction.OpenFiles;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.version.Manifest;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;

/**
 * The live tables and value segments of a store: the manifest that lists them, and their open
 * files. It installs the results of flushes and compactions in the only crash-safe order: the new
 * tables are made durable and opened, the edit is made durable, the new view is published to
 * readers, and only then are obsolete files released. Engine threads only; this object's monitor
 * serializes installations.
 */
public final class TableSet implements OpenFiles {

    private final Directory directory;
    private final Manifest manifest;
    private final Residency residency;
    private final CorruptFiles corruptFiles = new CorruptFiles();

    /** Guarded by this. */
    private final SegmentSet segments;

    /** The open tables, by number. Guarded by this. */
    private final Map<Long, OpenTable> open = new HashMap<>();

    /**
     * For each table number, the last flushed sequence number when the table was first published.
     * Compaction may store an operation's sequence number as 0; this value is an upper bound for
     * the original numbers of all operations in the table. Guarded by this.
     */
    private final Map<Long, Long> flushedWhenShown = new HashMap<>();

    /**
     * The new files of edits whose manifest write failed. Such an edit may reappear after a crash,
     * so its files cannot be deleted yet. Guarded by this.
     */
    private final List<String> undecided = new ArrayList<>();

    /** Whether the current version has been published to readers. Guarded by this. */
    private boolean shown = true;

    private volatile Runnable whenShown = () -> {};

    private TableSet(Directory directory, Manifest manifest, Residency residency) {
        this.directory = directory;
        this.manifest = manifest;
        this.residency = residency;
        this.segments = new SegmentSet(directory, manifest.storeId(), residency);
    }

    /**
     * Opens all tables of a manifest's version, and verifies the parts that opening the store
     * depends on. Modifies no files.
     *
     * @throws LogKVException.Corruption if a table is missing or does not match the manifest, or
     *     its part of the bucket catalog is corrupt
     */
    public static TableSet open(Directory directory, Manifest manifest, Residency residency)
            throws IOException {
        TableSet set = new TableSet(directory, manifest, residency);
        try {
            set.openListed();
            return set;
        } catch (Throwable failure) {
            Cleanup.after(failure, set::close);
            throw failure;
        }
    }

    /**
     * Opens the files of the current version that are not open yet. A read-only store uses this to
     * follow another process's writes.
     *
     * @throws LogKVException.Corruption as for {@link #open}
     */
    public synchronized void openListed() throws IOException {
        Set<String> names = new HashSet<>(directory.list());
        for (Run run : manifest.version().runs()) {
            for (TableMeta meta : run.tables()) {
                if (!open.containsKey(meta.number())) {
                    openTable(meta, names);
                }
            }
        }
        segments.open(manifest.version(), names);
    }

    private void openTable(TableMeta meta, Set<String> names) throws IOException {
        String name = TableFiles.name(meta.number());
        if (!names.contains(name)) {
            throw new LogKVException.Corruption(
                    name, 0, "the file is missing, but the manifest lists it");
        }
        OpenTable opened = OpenTable.open(directory, meta.number(), manifest.storeId(), residency);
        try {
            if (!opened.table().properties().equals(meta.properties())
                    || opened.table().hashSeed() != manifest.hashSeed()) {
                throw new LogKVException.Corruption(
                        name, 0, "it is not the table that the manifest lists with this number");
            }
            checkCatalog(opened.table());
        } catch (Throwable failure) {
            opened.close();
            throw failure;
        }
        keep(opened);
    }

    /**
     * Verifies a table's part of the bucket catalog. The catalog is loaded only after recovery has
     * repaired the log, but a corrupt catalog must be detected before the repair.
     */
    private void checkCatalog(Table table) throws IOException {
        BucketKey end = BucketKey.endOf(CatalogLayout.CATALOG_ID);
        if (table.properties().first().compareTo(end) >= 0) {
            return;
        }
        try {
            try {
                readUpTo(end, table);
            } catch (LogKVException.Corruption cause) {
                // Retry after examine(), which can correct a flipped bit in the parts of the table
                // file that lie outside the pieces.
                CorruptTable.examine(table);
                readUpTo(end, table);
                corruptFiles.suspect(cause);
            }
        } catch (InternalError e) {
            throw new IOException("cannot read " + table.name(), e);
        }
    }

    private static void readUpTo(BucketKey end, Table table) {
        table.rangeDeletions();
        TableCursor cursor = table.cursor(null, end, false);
        while (cursor.next()) {
            var _ = cursor.operation().valueMemory(); // a value is verified when it is read
        }
    }

    public CorruptFiles corruptFiles() {
        return corruptFiles;
    }

    /** Sets the listener that runs after each new version is published. It must not block. */
    void onShown(Runnable listener) {
        whenShown = listener;
    }

    public Version version() {
        return manifest.version();
    }

    /**
     * Re-evaluates whether the tables and value segments fit into memory, which determines how they
     * are read.
     */
    void updateResidency() {
        Version version = version();
        residency.update(
                version.runs().stream()
                                .flatMap(run -> run.tables().stream())
                                .mapToLong(table -> table.properties().fileBytes())
                                .sum()
                        + version.segments().stream().mapToLong(SegmentMeta::fileBytes).sum());
    }

    public Residency residency() {
        return residency;
    }

    /**
     * Returns whether the files exceeded the available memory at the last {@link #updateResidency}.
     */
    boolean isMemoryScarce() {
        return residency.isScarce();
    }

    public long manifestBytes() {
        return manifest.fileBytes();
    }

    /** Returns the disk space that the next edit needs. */
    long editBytes() {
        return manifest.editBytes();
    }

    /**
     * Returns the disk space that a typical edit needs at worst, when it must start a new manifest
     * file. Does not block.
     */
    long editBytesMax() {
        return manifest.rollBytesMin();
    }

    /** Returns the size of a new manifest file on a disk with ample space. Does not block. */
    long rollBytes() {
        return manifest.rollBytes();
    }

    /** Returns an unused number for a table or a run. */
    long newNumber() {
        return manifest.newNumber();
    }

    /** Returns an open table of the current version. */
    @Override
    public synchronized Table table(long number) {
        OpenTable table = open.get(number);
        if (table == null) {
            throw new IllegalStateException("table " + number + " is not open");
        }
        return table.table();
    }

    @Override
    public synchronized ValueSegment segment(long id) {
        return segments.segment(id);
    }

    /** Returns whether the current version has a table with the given number. */
    public synchronized boolean lists(long number) {
        return open.containsKey(number);
    }

    /** Returns whether tables of the current version point to values in the given segment. */
    public boolean listsSegment(long id) {
        return version().segment(id) != null;
    }

    /** Returns the value segments of a version; they must be open. */
    public synchronized ValueSegments values(Version version) {
        return segments.of(version);
    }

    /** Returns the runs of a version for reading; their tables must be open. */
    public synchronized TableRun[] runs(Version version) {
        long flushed = version.log().firstSequence() - 1;
        LongUnaryOperator zeroedUpTo =
                number -> flushedWhenShown.computeIfAbsent(number, ignored -> flushed);
        return version.runs().stream()
                .map(run -> new TableRun(run, this::table, zeroedUpTo))
                .toArray(TableRun[]::new);
    }

    /**
     * Installs an edit. If this throws, the new tables are not part of the store, unless the edit
     * was already durable and only its publication failed; {@link #show} then publishes it.
     *
     * <p>The monitor is held throughout, because a flush and a compaction may finish at the same
     * time and readers must see the versions in order.
     *
     * @param outcome the edit and the files that it adds, which are already synced
     */
    synchronized void install(Outcome outcome, ReadState state, Reclaimer reclaimer)
            throws IOException {
        List<String> made = new ArrayList<>();
        outcome.tables().forEach(table -> made.add(TableFiles.name(table.number())));
        outcome.segments().forEach(segment -> made.add(SegmentFiles.name(segment.id())));
        try {
            for (TableMeta table : outcome.tables()) {
                keep(OpenTable.openFresh(directory, table.number(), manifest.storeId(), residency));
                residency.written(table.properties().fileBytes());
            }
            for (VersionChange.AddSegment segment : addedSegments(outcome)) {
                segments.add(segment, state.view());
            }
            directory.sync();
        } catch (Throwable failure) {
            closeAgain(outcome);
            Cleanup.after(failure, () -> delete(made));
            throw failure;
        }
        try {
            manifest.install(outcome.edit());
        } catch (Throwable failure) {
            closeAgain(outcome);
            if (manifest.isUndecided()) {
                undecided.addAll(made);
            } else {
                Cleanup.after(failure, () -> delete(made));
            }
            throw failure;
        }
        shown = false;
        show(state, reclaimer);
        deleteUndecided();
    }

    /** See {@link Manifest#recordLogEnd}. */
    public void recordLogEnd(long segment, long fileBytes) throws IOException {
        manifest.recordLogEnd(segment, fileBytes);
    }

    /** See {@link Manifest#forgetEdits}. */
    synchronized void forgetEdits() throws IOException {
        manifest.forgetEdits();
    }

    /**
     * Ensures that the edit of a failed {@link #install} never takes effect, although it may
     * already be in the manifest file.
     */
    synchronized void withdraw() throws IOException {
        if (manifest.isUndecided()) {
            manifest.roll();
        }
        deleteUndecided();
    }

    /**
     * Calls {@link #withdraw} if a failed flush or compaction has left files behind. Call this
     * before the next attempt: on a full disk, every attempt would leave more.
     */
    synchronized void settle() throws IOException {
        if (!undecided.isEmpty()) {
            withdraw();
        }
    }

    private static List<VersionChange.AddSegment> addedSegments(Outcome outcome) {
        List<VersionChange.AddSegment> added = new ArrayList<>();
        for (VersionChange change : outcome.edit().changes()) {
            if (change instanceof VersionChange.AddSegment segment) {
                added.add(segment);
            }
        }
        return added;
    }

    private OpenTable keep(OpenTable table) {
        try {
            assert !open.containsKey(table.table().number()) : "the table is already open";
            open.put(table.table().number(), table);
            return table;
        } catch (Throwable failure) {
            table.close();
            throw failure;
        }
    }

    private void closeAgain(Outcome outcome) {
        for (TableMeta made : outcome.tables()) {
            OpenTable table = open.remove(made.number());
            if (table != null) {
                table.close();
            }
        }
        addedSegments(outcome).forEach(segments::remove);
    }

    /**
     * Deletes the files of failed edits. The manifest has started a new file since the failure, so
     * those edits can no longer take effect. A failed deletion is retried after the next edit.
     */
    private void deleteUndecided() throws IOException {
        assert !manifest.isUndecided() : "a crash could bring back an edit that lists the files";
        while (!undecided.isEmpty()) {
            delete(List.of(undecided.getLast()));
            undecided.removeLast();
        }
    }

    private void delete(List<String> made) throws IOException {
        List<String> names = directory.list();
        for (String name : made) {
            if (names.contains(name)) {
                directory.delete(name);
            }
        }
    }

    /**
     * Publishes the current version to readers, unless that was already done, and releases obsolete
     * files. If an error occurs after an edit is durable but before it is published, the next flush
     * or compaction must call this first.
     */
    synchronized void show(ReadState state, Reclaimer reclaimer) {
        if (shown) {
            return;
        }
        Version version = manifest.version();
        TableRun[] runs = runs(version);
        ValueSegments values = segments.of(version);
        retireSegments(state.view(), version, reclaimer);
        update(state, reclaimer, view -> view.withTables(version, runs, values));
        shown = true;
        whenShown.run();
    }

    /**
     * Publishes the changes that another process has made: the current version, whose files must be
     * open, and the log that follows it.
     *
     * @param memtables the memtables, newest first
     * @param segments the log segments that the memtables index
     */
    public synchronized void follow(
            ReadState state,
            Reclaimer reclaimer,
            Memtable[] memtables,
            Segment[] segments,
            SkipHints hints) {
        View next =
                new View(
                        memtables,
                        segments,
                        version(),
                        runs(version()),
                        this.segments.of(version()).guardedWith(segments),
                        hints);
        View before = state.view();
        for (int i = 0; i < before.segments().length; i++) {
            if (!next.holds(before.segments()[i])) {
                reclaimer.retire(before.memtables()[i], before.segments()[i], false);
            }
        }
        update(state, reclaimer, ignored -> next);
        updateResidency();
    }

    /**
     * Replaces the view, and releases the tables and value segments that the current version no
     * longer lists.
     */
    private void update(ReadState state, Reclaimer reclaimer, UnaryOperator<View> change) {
        assert Thread.holdsLock(this) : "requires the monitor";
        Version version = version();
        // Hand the obsolete files to the reclaimer before replacing the view, so that an error
        // cannot leak them. The reclaimer keeps a file while readers can still see it.
        List<OpenTable> unneeded = unneeded(version);
        unneeded.forEach(reclaimer::retire);
        List<ValueSegment> emptied = segments.unneeded(version);
        emptied.forEach(reclaimer::retire);
        state.update(change);
        unneeded.forEach(table -> open.remove(table.table().number()));
        flushedWhenShown.keySet().retainAll(open.keySet());
        emptied.forEach(segments::forget);
    }

    private void retireSegments(View view, Version version, Reclaimer reclaimer) {
        for (int i = view.segments().length - 1; i > 0; i--) {
            long number = view.segments()[i].header().number();
            if (number < version.log().number()) {
                boolean stays = segments.isOpen(number);
                reclaimer.retire(view.memtables()[i], view.segments()[i], stays);
            }
        }
    }

    private List<OpenTable> unneeded(Version version) {
        Set<Long> listed = new HashSet<>();
        for (Run run : version.runs()) {
            run.tables().forEach(meta -> listed.add(meta.number()));
        }
        return open.values().stream()
                .filter(table -> !listed.contains(table.table().number()))
                .toList();
    }

    /**
     * Closes all files, even if they are being read.
     *
     * @throws IllegalStateException if a native call is using one of the mappings; all others are
     *     closed
     */
    public synchronized void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        for (OpenTable table : open.values()) {
            cleanup.run(table::close);
        }
        cleanup.run(segments::close);
        cleanup.run(manifest::close);
        cleanup.run(residency::close);
        cleanup.finish();
        open.clear();
    }

    /** Returns what {@link Compression#AUTO} means for this store. */
    public Compression compression() {
        return StoredCompression.of(
                version().runs().stream()
                        .flatMap(run -> run.tables().stream())
                        .map(meta -> table(meta.number()).compression())
                        .toList());
    }
}
