package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.table.write.CompressionTrial;
import dev.logkv.engine.tree.version.Edit;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a memtable as a new sorted run at level 0, so that recovery no longer has to replay its
 * log segment. Memtables are flushed one at a time, oldest first. Engine threads only.
 */
public final class Flusher {

    private final TreeTools tools;

    /**
     * A memtable to flush, and its log segment.
     *
     * @param operations all operations in the memtable; any range tombstones among them are skipped
     * @param segment id of the segment
     * @param file the segment file
     * @param usedBytes bytes of the file that are in use
     * @param longBytes estimated bytes of the file taken by unshadowed operations with large values
     */
    public record Source(
            EntryCursor operations,
            long segment,
            MemorySegment file,
            long usedBytes,
            long longBytes) {

        /**
         * The segment is kept as a value segment if large values take at least this fraction of its
         * file.
         */
        private static final double DENSE = 0.6;

        long fileBytes() {
            return file.byteSize();
        }
    }

    Flusher(TreeTools tools) {
        this.tools = tools;
    }

    /**
     * Returns whether the flush leaves large values in the log segment instead of copying them. The
     * segment must then be durable before the edit is installed. With compression, this is true
     * only if the segment is incompressible: otherwise most values move into tables, and the few
     * others would keep the whole file alive.
     */
    public boolean leavesValuesIn(Source source) {
        return source.longBytes() >= Source.DENSE * source.fileBytes()
                && (tools.settings().compressor() == null
                        || new CompressionTrial(tools.settings())
                                .isIncompressible(source.file(), source.usedBytes()));
    }

    /**
     * Flushes one memtable. Separated values are copied to new value segments, unless it
     * {@linkplain #leavesValuesIn leaves them} in the log.
     *
     * @param version the store's tables; compactions may have changed them since
     * @param retention an unused retention with the memtable's range tombstones
     * @param anchor the start of the log after the flush
     * @param nowMillis the current time, in milliseconds since the epoch
     * @return null if the flush was cancelled and has deleted its output
     * @throws IOException on an I/O error
     * @throws InternalError if a page of the log cannot be read
     */
    public @Nullable Outcome flush(
            Source source,
            Version version,
            Retention retention,
            LogAnchor anchor,
            long nowMillis,
            WorkControl control)
            throws IOException {
        EntryCursor operations = source.operations();
        FlushDivision division =
                new FlushDivision(
                        version,
                        retention,
                        Math.max(0, source.usedBytes() - source.longBytes()),
                        source.usedBytes(),
                        tools.shape());
        try (TableOutputs outputs =
                new TableOutputs(tools, retention, values(source, nowMillis), control)) {
            while (operations.next()) {
                Operation operation = operations.operation();
                if (operation.kind() == OperationKind.DELETE_RANGE) {
                    continue;
                }
                if (!control.shouldContinue()) {
                    return null;
                }
                BucketKey end = division.endBefore(operation, outputs.bytes());
                if (end != null) {
                    outputs.divide(end);
                }
                outputs.trainIf(!division.isShortLived());
                outputs.add(operation, operations.sequence());
            }
            List<TableMeta> tables = outputs.finish(null);
            List<VersionChange.AddSegment> moved = outputs.segments();
            return new Outcome(
                    edit(tables, segments(source, tables, moved), anchor), tables, moved);
        }
    }

    private ValueOutput values(Source source, long nowMillis) {
        return new ValueOutput(
                tools,
                nowMillis,
                id -> {
                    throw new IllegalStateException("a memtable has a pointer to segment " + id);
                },
                ignored -> false,
                leavesValuesIn(source) ? source.segment() : ValueOutput.NO_SEGMENT);
    }

    /** Returns the segments that the new tables point to. */
    private static List<VersionChange.AddSegment> segments(
            Source source, List<TableMeta> tables, List<VersionChange.AddSegment> moved) {
        List<VersionChange.AddSegment> segments = new ArrayList<>(moved);
        boolean stays =
                tables.stream()
                        .flatMap(table -> table.references().stream())
                        .anyMatch(reference -> reference.segment() == source.segment());
        if (stays) {
            segments.add(new VersionChange.AddSegment(source.segment(), source.fileBytes()));
        }
        return segments;
    }

    private Edit edit(
            List<TableMeta> tables, List<VersionChange.AddSegment> segments, LogAnchor anchor) {
        List<VersionChange> changes = new ArrayList<>(segments);
        if (!tables.isEmpty()) {
            long run = tools.newNumber();
            changes.add(new VersionChange.AddRun(run, 0));
            tables.forEach(table -> changes.add(new VersionChange.AddTable(run, table)));
        }
        changes.add(new VersionChange.MoveLog(anchor));
        return new Edit(changes);
    }
}
