package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.log.values.ValueSegmentWriter;
import dev.logkv.engine.table.write.CompressionTrial;
import dev.logkv.engine.table.write.TableWriter;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Performs key-value separation for a flush or compaction. Small values are stored inline in the
 * table, as are those that its compressor shrinks. For any other value the table gets a pointer,
 * and the value either stays in its segment or is copied to a new value segment, in key order.
 * Closing before {@link #finish} deletes the new segments. Not thread-safe.
 */
public final class ValueOutput implements AutoCloseable {

    /** The {@code logSegment} argument if no values may stay in the log segment. */
    public static final long NO_SEGMENT = 0;

    private final TreeTools tools;
    private final CompressionTrial trial;
    private final long nowMillis;
    private final LongFunction<ValueSegment> segments;
    private final LongPredicate leaving;
    private final long logSegment;
    private final List<VersionChange.AddSegment> written = new ArrayList<>();
    private final byte[] chunk = new byte[StoredChecksum.PIECE_BYTES];
    private @Nullable ValueSegmentWriter writer;
    private long finishedBytes;
    private boolean finished;

    /**
     * @param nowMillis the time for the headers of new segments, in milliseconds since the epoch
     * @param segments returns the segment with a given id
     * @param leaving tests whether to relocate all values from the segment with a given id
     * @param logSegment id of the log segment that contains the operations, if large values may
     *     stay there; otherwise {@link #NO_SEGMENT}
     */
    public ValueOutput(
            TreeTools tools,
            long nowMillis,
            LongFunction<ValueSegment> segments,
            LongPredicate leaving,
            long logSegment) {
        this.tools = tools;
        this.trial = new CompressionTrial(tools.settings());
        this.nowMillis = nowMillis;
        this.segments = segments;
        this.leaving = leaving;
        this.logSegment = logSegment;
    }

    /** Adds an operation to a table. */
    void add(TableWriter table, Operation operation, long sequence) throws IOException {
        if (operation.isSeparated()) {
            addSeparated(table, operation, sequence);
        } else if (!isLarge(operation)
                || trial.predictsShrinking(
                        operation, operation.valueMemory(), operation.valueOffset())) {
            table.add(operation, sequence);
        } else {
            MemorySegment bytes = operation.valueMemory();
            long offset = operation.valueOffset();
            int checksum = StoredChecksum.of(bytes, offset, operation.valueBytes(), chunk);
            if (logSegment == NO_SEGMENT) {
                move(table, operation, sequence, bytes, offset, checksum);
            } else {
                table.addSeparated(operation, sequence, logSegment, offset, checksum);
            }
        }
    }

    /** Returns whether an operation's value belongs in the value log, unless it is compressible. */
    private boolean isLarge(Operation operation) {
        return operation.valueBytes() >= tools.values().separatedFrom()
                && OperationKind.isPut(operation.kind());
    }

    private void addSeparated(TableWriter table, Operation operation, long sequence)
            throws IOException {
        MemorySegment bytes = operation.valueMemory();
        long pointer = operation.valueOffset();
        long id = ValuePointer.segment(bytes, pointer);
        if (!leaving.test(id)) {
            table.add(operation, sequence);
            return;
        }
        ValueSegment segment = segments.apply(id);
        long offset = segment.offsetForCopy(operation);
        if (isLarge(operation) && !trial.shrinksInTable(operation, segment.bytes(), offset)) {
            int checksum = ValuePointer.checksum(bytes, pointer);
            move(table, operation, sequence, segment.bytes(), offset, checksum);
        } else {
            table.addInline(operation, sequence, segment.bytes(), offset);
        }
    }

    private void move(
            TableWriter table,
            Operation operation,
            long sequence,
            MemorySegment values,
            long offset,
            int checksum)
            throws IOException {
        ValueSegmentWriter target = writer();
        long moved = target.add(operation, values, offset);
        table.addSeparated(operation, sequence, target.id(), moved, checksum);
        if (target.bytes() >= tools.values().segmentBytes()) {
            finishSegment();
        }
    }

    private ValueSegmentWriter writer() throws IOException {
        if (writer == null) {
            writer =
                    ValueSegmentWriter.create(
                            tools.directory(),
                            tools.newNumber(),
                            tools.settings().storeId(),
                            nowMillis);
        }
        return writer;
    }

    private void finishSegment() throws IOException {
        ValueSegmentWriter done = writer;
        if (done != null) {
            long fileBytes = done.finish();
            written.add(new VersionChange.AddSegment(done.id(), fileBytes));
            finishedBytes += fileBytes;
            writer = null;
            done.close();
        }
    }

    /** Returns the approximate number of bytes written to value segments. */
    long bytes() {
        return finishedBytes + (writer == null ? 0 : writer.bytes());
    }

    /**
     * Finishes the last segment and returns all new segments. They are synced, but the directory
     * must also be synced for them to survive a crash.
     */
    List<VersionChange.AddSegment> finish() throws IOException {
        finishSegment();
        finished = true;
        return List.copyOf(written);
    }

    @Override
    public void close() throws IOException {
        if (finished) {
            return;
        }
        finished = true;
        Cleanup cleanup = new Cleanup();
        if (writer != null) {
            cleanup.run(writer::close);
        }
        for (VersionChange.AddSegment segment : written) {
            cleanup.run(() -> tools.directory().delete(SegmentFiles.name(segment.id())));
        }
        cleanup.finish();
    }
}
