package dev.logkv.engine.tree;

import dev.logkv.LogKVException;
import dev.logkv.engine.compaction.OpenFiles;
import dev.logkv.engine.compaction.Outcome;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.CatalogLayout;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.Residency;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.log.values.ValueSegments;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.read.SkipHints;
import dev.logkv.engine.read.TableRun;
import dev.logkv.engine.read.View;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.table.TableFiles;
import dev.logkv.engine.version.Manifest;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import dev.logkv.engine.version.VersionChange;
import dev.logkv.engine.write.OpenTable;
import dev.logkv.engine.write.Reclaimer;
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
 * The tables of a store: the manifest, which says which they are, and the open files. Installs what
 * flushes and merges have made, in the only order that loses nothing: the new tables are durable
 * and open, the edit is durable, readers see the new view, and only then is what became needless
 * released. Engine threads only.
 */
public final class TableSet implements OpenFiles {

    private final Directory directory;
    private final Manifest manifest;
    private final Residency residency;
    private final CorruptFiles corruptFiles = new CorruptFiles();

    /** Guarded by this. */
    private final SegmentSet segments;

    /** By their numbers. Guarded by this. */
    private final Map<Long, OpenTable> open = new HashMap<>();

    /**
     * By table number, the last flushed sequence number when readers first saw the table. None of
     * its operations is newer, whatever number it is stored with. Guarded by this.
     */
    private final Map<Long, Long> flushedWhenShown = new HashMap<>();

    /**
     * Names of files of which it is not known whether a crash would leave them in the store,
     * because the manifest could not be written. Guarded by this.
     */
    private final List<String> undecided = new ArrayList<>();

    /** Whether readers see the present version. Guarded by this. */
    private boolean shown = true;

    private TableSet(Directory directory, Manifest manifest, Residency residency) {
        this.directory = directory;
        this.manifest = manifest;
        this.residency = residency;
        this.segments = new SegmentSet(directory, manifest.storeId(), residency);
    }

    /**
     * Opens all tables of a manifest's version, and reads what a store cannot be opened without.
     * Changes nothing.
     *
     * @throws LogKVException.Corruption if one is missing or is not what the manifest says, or what
     *     it has of the catalog is damaged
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
     * Opens what the present version has and is not open yet: for a store that another process
     * writes to.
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
     * Reads the catalog's part of a table. The catalog is loaded when the log was mended; that it
     * cannot be must be found before.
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
                CorruptTable.examine(table); // corrects a flipped bit outside the blocks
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
            // verified at the first touch
        }
    }

    public CorruptFiles corruptFiles() {
        return corruptFiles;
    }

    public Version version() {
        return manifest.version();
    }

    /** Looks whether tables and values fit into memory, for those who read them. */
    void lookAtMemory() {
        Version version = version();
        residency.look(
                version.runs().stream()
                                .flatMap(run -> run.tables().stream())
                                .mapToLong(table -> table.properties().fileBytes())
                                .sum()
                        + version.segments().stream().mapToLong(SegmentMeta::fileBytes).sum());
    }

    /** Returns what that look has found last. */
    boolean isMemoryScarce() {
        return residency.isScarce();
    }

    /** Returns how much space the next edit takes. */
    long editBytes() {
        return manifest.editBytes();
    }

    /** Returns how much space any edit takes at most. Waits for nobody. */
    long editBytesMax() {
        return manifest.rollBytes();
    }

    /** Returns a number for a table or a run that was never used. */
    long newNumber() {
        return manifest.newNumber();
    }

    /** Returns an open table of the present version. */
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

    /** Returns whether the present version has a table of that number. */
    public synchronized boolean lists(long number) {
        return open.containsKey(number);
    }

    /** Returns whether tables of the present version point to values in a segment. */
    public boolean listsSegment(long id) {
        return version().segment(id) != null;
    }

    /** Returns the segments of a version, which are open. */
    public synchronized ValueSegments values(Version version) {
        return segments.of(version);
    }

    /** Returns the runs of a version, whose tables are open. */
    public synchronized TableRun[] runs(Version version) {
        long flushed = version.log().firstSequence() - 1;
        LongUnaryOperator zeroedUpTo =
                number -> flushedWhenShown.computeIfAbsent(number, _ -> flushed);
        return version.runs().stream()
                .map(run -> new TableRun(run, this::table, zeroedUpTo))
                .toArray(TableRun[]::new);
    }

    /**
     * Installs an edit. When this throws, the new tables are not part of the store, unless it was
     * durable already and only could not be shown; then {@link #show} does that.
     *
     * <p>One at a time, from the first step to the last: a flush and a merge may come at once, and
     * readers must see the versions in their order.
     *
     * @param outcome the edit, and the files that it adds, which were forced
     */
    synchronized void install(Outcome outcome, ReadState state, Reclaimer reclaimer)
            throws IOException {
        List<String> made = new ArrayList<>();
        outcome.tables().forEach(table -> made.add(TableFiles.name(table.number())));
        outcome.segments().forEach(segment -> made.add(SegmentFiles.name(segment.id())));
        try {
            for (TableMeta table : outcome.tables()) {
                keep(OpenTable.openFresh(directory, table.number(), manifest.storeId(), residency));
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
        shown = false;
        try {
            manifest.install(outcome.edit());
        } catch (Throwable failure) {
            shown = true;
            closeAgain(outcome);
            if (manifest.isUndecided()) {
                undecided.addAll(made);
            } else {
                Cleanup.after(failure, () -> delete(made));
            }
            throw failure;
        }
        show(state, reclaimer);
        deleteUndecided();
    }

    /**
     * Makes certain, after an {@link #install} that has thrown, that its edit does not count: it
     * may be in the manifest already.
     */
    synchronized void withdraw() throws IOException {
        if (manifest.isUndecided()) {
            manifest.roll();
        }
        deleteUndecided();
    }

    /**
     * Does the same for what a flush or a merge has left that has failed. Before the next one: on a
     * full device each attempt would leave as much again.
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
     * The manifest has begun a new file after its failure, so what was undecided is not part of the
     * store. What cannot be deleted is tried again after the next edit.
     */
    private void deleteUndecided() throws IOException {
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
     * Shows readers the present version, if it is not what they see, and releases what became
     * needless. When an error comes between an edit that is durable and this, the next flush or
     * merge has to begin with it.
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
    }

    /**
     * Shows readers what another process has made since: the present version, which is open, and
     * the log that follows it.
     *
     * @param memtables the newest first
     * @param segments what they are indexes over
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
        update(state, reclaimer, _ -> next);
        lookAtMemory();
    }

    /** Replaces the view, and releases the tables and values that the present version lacks. */
    private void update(ReadState state, Reclaimer reclaimer, UnaryOperator<View> change) {
        Version version = version();
        // First: it waits as long as readers can see it, and an error loses nothing so.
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
     * Closes everything, whoever may be reading.
     *
     * @throws IllegalStateException if a native call is in one of the mappings at this moment; all
     *     others are closed
     */
    public synchronized void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        for (OpenTable table : open.values()) {
            cleanup.run(table::close);
        }
        cleanup.run(segments::close);
        cleanup.run(manifest::close);
        cleanup.finish();
        open.clear();
    }
}
