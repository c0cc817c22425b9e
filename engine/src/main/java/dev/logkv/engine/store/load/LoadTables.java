package dev.logkv.engine.store.load;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.memtable.MemoryAllocator;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.memtable.MemtableMemory;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.compaction.Retention;
import dev.logkv.engine.tree.compaction.TableOutputs;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.compaction.ValueOutput;
import dev.logkv.engine.tree.compaction.WorkControl;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.VersionChange;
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
 * Writes and owns the tables of a bulk load in progress. Sorted input goes directly into the final
 * tables. Unsorted input takes an external merge sort: each buffer is sorted in memory and written
 * as a sorted run, and the runs are merged at the end. Closing deletes all files that were not
 * {@linkplain #release released}. Engine threads only.
 */
final class LoadTables implements AutoCloseable {

    /** The snapshot list for {@link Retention}: a single snapshot that sees every entry. */
    private static final long[] EVERYTHING = {Long.MAX_VALUE};

    /** Runs file I/O, and translates its failures to public exceptions. */
    @FunctionalInterface
    interface Guard {
        <T> T run(Callable<T> work);
    }

    private final TreeTools tools;
    private final MemoryAllocator allocator;
    private final long nowMillis;
    private final Guard guard;

    /** The sequence number of all entries in the final tables. */
    private long sequence;

    // Guarded by this.
    private final List<TableMeta> tables = new ArrayList<>();
    private final List<VersionChange.AddSegment> segments = new ArrayList<>();

    /**
     * The number of entries that need sorting: the first out-of-order entry and all later ones.
     * Used only by the loading thread.
     */
    private long sorted;

    /**
     * Creates an empty set of tables.
     *
     * @param nowMillis the current time, in milliseconds since the epoch
     * @param sequence the sequence number to give all entries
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

    /** Returns the target size of a table, in bytes. */
    long tableBytes() {
        return tools.shape().tableBytes();
    }

    /**
     * Reserves temporary sequence numbers that order unsorted entries by arrival, and returns the
     * first.
     */
    long expect(int entries) {
        long first = sequence + 1 + sorted; // newer than the sorted input
        sorted += entries;
        return first;
    }

    Part newPart() {
        return new Part();
    }

    /** The output of one worker thread. */
    final class Part {

        /** The table being written from sorted input, or null. */
        private @Nullable TableOutputs ordered;

        /** Adds sorted entries whose keys are greater than all earlier ones. */
        Boolean addOrdered(EntryBuffer entries) {
            return guard.run(() -> {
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

        /** Finishes the current table. */
        Boolean end() {
            return guard.run(() -> {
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
         * Sorts entries and writes them as a run. A later entry overwrites an earlier one with the
         * same key.
         *
         * @param first the sequence number of the first entry
         */
        Boolean addAny(EntryBuffer entries, long first) {
            return guard.run(() -> {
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
                            throw new IllegalStateException(
                                    "segment " + id + " must not be read during a load");
                        },
                        ignored -> false,
                        ValueOutput.NO_SEGMENT),
                WorkControl.neverCancelled());
    }

    private void finish(TableOutputs outputs) throws IOException {
        List<TableMeta> written = outputs.finish(null);
        // Record the files before the sync, so that close() deletes them if it fails.
        synchronized (this) {
            tables.addAll(written);
            segments.addAll(outputs.segments());
        }
        // Make the new files' directory entries durable now. Otherwise another thread's directory
        // sync could fail and lose them, without this load seeing the error.
        tools.directory().sync();
    }

    /** Returns whether the tables are in their final order and need no merge. */
    boolean isOrdered() {
        return sorted == 0;
    }

    /** Gives all entries a new sequence number by rewriting every table. */
    void renumber(long newSequence) throws IOException {
        sequence = newSequence;
        List<TableMeta> sources = tables();
        try (LoadMerge merge = new LoadMerge(tools, sources)) {
            merge(merge, LoadMerge.Range.ALL, ignored -> {});
        }
        replace(sources);
    }

    /** Opens the final merge. */
    LoadMerge beginMerge() {
        return guard.run(() -> new LoadMerge(tools, tables()));
    }

    /** Merges one key range into final tables. Several threads may call this concurrently. */
    Boolean write(LoadMerge merge, LoadMerge.Range range, LongConsumer progress) {
        return guard.run(() -> {
            merge(merge, range, progress);
            return Boolean.TRUE;
        });
    }

    /** Finishes the merge by deleting its input tables. */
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

    /** Returns the tables, ordered by their first keys. */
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

    /** Returns the approximate number of bytes that a merge would read. */
    long bytes() {
        return tables().stream().mapToLong(table -> table.properties().dataBytes()).sum();
    }

    /** Returns the number of entries; valid once the tables are final. */
    long entries() {
        return tables().stream().mapToLong(TableMeta::entries).sum();
    }

    long sequence() {
        return sequence;
    }

    /** Transfers ownership of the files of {@link #tables} and {@link #segments} to the caller. */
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
