package dev.logkv.engine.load;

import dev.logkv.engine.compaction.Progress;
import dev.logkv.engine.compaction.Retention;
import dev.logkv.engine.compaction.TableOutputs;
import dev.logkv.engine.compaction.TreeTools;
import dev.logkv.engine.compaction.ValueOutput;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.EntryCursor;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.RangeDeletions;
import dev.logkv.engine.entry.ValueReference;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableMemory;
import dev.logkv.engine.table.TableFiles;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.VersionChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a load while it is under way. Entries that come in the order of their keys go into
 * the final tables at once. Others are sorted in memory, buffer by buffer, and written as sorted
 * runs, which are merged in the end. Engine threads only. Closing deletes everything that was not
 * {@linkplain #release released}.
 */
final class LoadTables implements AutoCloseable {

    /** The one snapshot: everything is visible to it. */
    private static final long[] EVERYTHING = {Long.MAX_VALUE};

    /** Does something with files, and explains its failure. */
    @FunctionalInterface
    interface Guard {
        <T> T run(Callable<T> work);
    }

    private final TreeTools tools;
    private final MemoryAllocator allocator;
    private final long nowMillis;
    private final Guard guard;

    /** Of all entries in the end. */
    private long sequence;

    // Guarded by this.
    private final List<TableMeta> tables = new ArrayList<>();
    private final List<VersionChange.AddSegment> segments = new ArrayList<>();

    /** How many entries came out of order, or after one that did. Of the thread that loads. */
    private long sorted;

    /**
     * @param nowMillis the time, in milliseconds since the epoch
     * @param sequence that all entries get
     */
    LoadTables(
            TreeTools tools,
            MemoryAllocator allocator,
            long nowMillis,
            long sequence,
            Guard guard) {
        this.tools = tools;
        this.allocator = allocator;
        this.nowMillis = nowMillis;
        this.sequence = sequence;
        this.guard = guard;
    }

    /** Returns how large a table becomes, in bytes. */
    long tableBytes() {
        return tools.shape().tableBytes();
    }

    /** Returns the sequence number that tells the next entries from those before. */
    long expect(int entries) {
        long first = sequence + 1 + sorted; // newer than what came in order
        sorted += entries;
        return first;
    }

    Part newPart() {
        return new Part();
    }

    /** What one thread writes. */
    final class Part {

        /** Takes what comes in order, one table long. */
        private @Nullable TableOutputs ordered;

        /** Adds entries whose keys are greater than all before, in their order. */
        Boolean addOrdered(EntryBuffer entries) {
            return guard.run(
                    () -> {
                        TableOutputs outputs = ordered == null ? outputs() : ordered;
                        ordered = outputs;
                        Operation operation = new Operation();
                        long at = EntryBuffer.FROM;
                        while (at < entries.end()) {
                            operation.at(entries.bytes(), at);
                            outputs.add(operation, sequence);
                            at = operation.end();
                        }
                        entries.clear();
                        return Boolean.TRUE;
                    });
        }

        /** Ends the table. */
        Boolean end() {
            return guard.run(
                    () -> {
                        TableOutputs outputs = ordered;
                        if (outputs != null) {
                            finish(outputs);
                            outputs.close();
                            ordered = null;
                        }
                        return Boolean.TRUE;
                    });
        }

        /**
         * Adds entries in any order. Those that come later replace those before.
         *
         * @param first sequence number of the first one
         */
        Boolean addAny(EntryBuffer entries, long first) {
            return guard.run(
                    () -> {
                        sort(entries, first);
                        entries.clear();
                        return Boolean.TRUE;
                    });
        }

        Boolean close() throws IOException {
            if (ordered != null) {
                ordered.close();
                ordered = null;
            }
            return Boolean.TRUE;
        }
    }

    private void sort(EntryBuffer entries, long first) throws IOException {
        try (MemtableMemory memory = new MemtableMemory(allocator, entries.count());
                Memtable index =
                        new Memtable(memory, entries.bytes(), first, tools.settings().hashSeed());
                TableOutputs outputs = outputs().temporary()) {
            index.index(EntryBuffer.FROM, entries.end());
            EntryCursor cursor = index.cursor(Long.MAX_VALUE);
            while (cursor.next()) {
                add(cursor.operation(), cursor.sequence(), outputs);
            }
            finish(outputs);
        }
    }

    private void add(Operation operation, long entrySequence, TableOutputs outputs)
            throws IOException {
        if (outputs.bytes() >= tableBytes()) {
            outputs.divide(BucketKey.of(operation));
        }
        outputs.add(operation, entrySequence);
    }

    private TableOutputs outputs() {
        return new TableOutputs(
                tools,
                new Retention(EVERYTHING, Long.MIN_VALUE, false, RangeDeletions.NONE),
                new ValueOutput(
                        tools,
                        nowMillis,
                        id -> {
                            throw new IllegalStateException("segment " + id + " is not to be read");
                        },
                        _ -> false,
                        ValueOutput.NO_SEGMENT),
                Progress.free());
    }

    private void finish(TableOutputs outputs) throws IOException {
        List<TableMeta> written = outputs.finish(null);
        synchronized (this) { // first, so that they go if something fails
            tables.addAll(written);
            segments.addAll(outputs.segments());
        }
        tools.directory().sync(); // a sync for something else that fails must not take the names
    }

    /** Returns whether everything is in its final order. */
    boolean isOrdered() {
        return sorted == 0;
    }

    /** Gives all entries another sequence number, which takes as long as writing them. */
    void renumber(long newSequence) throws IOException {
        sequence = newSequence;
        List<TableMeta> sources = tables();
        try (LoadMerge merge = new LoadMerge(tools, sources)) {
            merge(merge, LoadMerge.Range.ALL, _ -> {});
        }
        replace(sources);
    }

    /** Begins to bring everything into its final order. */
    LoadMerge beginMerge() {
        return guard.run(() -> new LoadMerge(tools, tables()));
    }

    /** Writes a part of that. Several threads may do so. */
    Boolean write(LoadMerge merge, LoadMerge.Range range, LongConsumer progress) {
        return guard.run(
                () -> {
                    merge(merge, range, progress);
                    return Boolean.TRUE;
                });
    }

    /** Ends it: deletes the tables that were merged into others. */
    Boolean endMerge(List<TableMeta> merged) throws IOException {
        replace(merged);
        sorted = 0;
        return Boolean.TRUE;
    }

    private void merge(LoadMerge merge, LoadMerge.Range range, LongConsumer progress)
            throws IOException {
        try (TableOutputs outputs = outputs()) {
            merge.read(range, operation -> add(operation, sequence, outputs), progress);
            finish(outputs);
        }
    }

    private void replace(List<TableMeta> merged) throws IOException {
        synchronized (this) {
            tables.removeAll(merged);
        }
        delete(merged);
    }

    /** Returns the tables, in the order of their keys. */
    synchronized List<TableMeta> tables() {
        return tables.stream().sorted(Comparator.comparing(TableMeta::first)).toList();
    }

    /** Returns the segments that the tables point to. */
    synchronized List<VersionChange.AddSegment> segments() {
        Set<Long> needed = new HashSet<>();
        for (TableMeta table : tables()) {
            for (ValueReference reference : table.references()) {
                needed.add(reference.segment());
            }
        }
        return segments.stream().filter(segment -> needed.contains(segment.id())).toList();
    }

    /** Returns about how many bytes a merge would read. */
    long bytes() {
        return tables().stream().mapToLong(table -> table.properties().dataBytes()).sum();
    }

    /** Returns how many entries there are, once they are complete. */
    long entries() {
        return tables().stream().mapToLong(TableMeta::entries).sum();
    }

    long sequence() {
        return sequence;
    }

    /** Leaves the files of {@link #tables} and {@link #segments} to somebody else. */
    synchronized void release() {
        Set<Long> needed = new HashSet<>();
        segments().forEach(segment -> needed.add(segment.id()));
        segments.removeIf(segment -> needed.contains(segment.id()));
        tables.clear();
    }

    private void delete(List<TableMeta> written) throws IOException {
        for (TableMeta table : written) {
            tools.directory().delete(TableFiles.name(table.number()));
        }
    }

    @Override
    public void close() throws IOException {
        Cleanup cleanup = new Cleanup();
        cleanup.run(() -> delete(tables()));
        for (VersionChange.AddSegment segment : List.copyOf(segments)) {
            cleanup.run(() -> tools.directory().delete(SegmentFiles.name(segment.id())));
        }
        cleanup.finish();
    }
}
