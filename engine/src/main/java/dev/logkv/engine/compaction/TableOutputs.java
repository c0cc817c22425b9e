package dev.logkv.engine.compaction;

import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.RangeDeletion;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.table.TableFiles;
import dev.logkv.engine.table.TableProperties;
import dev.logkv.engine.table.TableWriter;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.VersionChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes the tables that come out of a flush or a merge: what the {@link Retention} keeps, divided
 * between keys where the caller says so. Range deletions are divided at the same keys. Closing
 * deletes everything that was written, unless it was finished.
 */
public final class TableOutputs implements AutoCloseable {

    private final TreeTools tools;
    private final Retention retention;
    private final ValueOutput values;
    private final Progress progress;
    private final List<TableMeta> tables = new ArrayList<>();
    private @Nullable TableWriter writer;
    private long number;

    /** Where the current table begins: at the end of the one before. */
    private @Nullable BucketKey from;

    private List<VersionChange.AddSegment> segments = List.of();
    private long finishedBytes;
    private long unreadable;
    private boolean areTemporary;
    private boolean finished;

    /**
     * @param values writes the values; closed by this
     * @param progress is told in the end how much was written
     */
    public TableOutputs(
            TreeTools tools, Retention retention, ValueOutput values, Progress progress) {
        this.tools = tools;
        this.retention = retention;
        this.values = values;
        this.progress = progress;
    }

    /**
     * Says that the tables are merged into others and deleted before anything refers to them. They
     * are not forced to the device, which then never sees most of them.
     */
    public TableOutputs temporary() {
        areTemporary = true;
        return this;
    }

    /** Writes the next operation if it is to be kept; returns what became of it. */
    public Fate add(Operation operation, long sequence) throws IOException {
        Fate fate = retention.decide(operation, sequence);
        switch (fate) {
            case KEPT -> values.add(writer(), operation, retention.writtenSequence());
            case KEPT_AS_TOMBSTONE -> writer().addTombstone(operation, retention.writtenSequence());
            case SHADOWED, COVERED, DELETED, EXPIRED -> {}
        }
        return fate;
    }

    /**
     * Leaves out the next operation, because it cannot be read. It still hides what it has
     * replaced, so that no older value comes back.
     */
    public void addUnreadable(Operation operation, long sequence) {
        Fate fate = retention.decide(operation, sequence);
        unreadable += fate == Fate.KEPT || fate == Fate.KEPT_AS_TOMBSTONE ? 1 : 0;
    }

    /** Returns about how many bytes the current table has. */
    public long bytes() {
        return writer == null ? 0 : writer.bytes();
    }

    /** Returns about how many bytes were written in all, segments included. */
    long totalBytes() {
        return finishedBytes + bytes() + values.bytes();
    }

    /** Finishes the current table. What comes next must not be before this key. */
    public void divide(BucketKey at) throws IOException {
        finishTable(at);
        from = at;
    }

    /**
     * Finishes the last table and returns all of them. They are forced to the device, but the
     * directory must be synced for them to survive a crash.
     *
     * @param to the first key that these tables do not cover, or null for the end
     * @throws IllegalStateException if not everything that was kept was written
     */
    public List<TableMeta> finish(@Nullable BucketKey to) throws IOException {
        finishTable(to);
        long written = tables.stream().mapToLong(TableMeta::entries).sum();
        if (written != retention.tally().written() - unreadable) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "tables %s have %,d operations, but %,d were to be written: %s",
                            tables.stream().map(TableMeta::number).toList(),
                            written,
                            retention.tally().written(),
                            retention.tally()));
        }
        segments = values.finish();
        MappedReads.settle(); // a failed read must not become a table with a valid checksum
        finished = true;
        return List.copyOf(tables);
    }

    /** Returns the segments that values were moved into; none before {@link #finish}. */
    public List<VersionChange.AddSegment> segments() {
        return segments;
    }

    @Override
    public void close() throws IOException {
        progress.ended(totalBytes());
        if (finished) {
            return;
        }
        finished = true;
        Cleanup cleanup = new Cleanup();
        cleanup.run(values::close);
        if (writer != null) {
            cleanup.run(writer::close);
        }
        for (TableMeta table : tables) {
            cleanup.run(() -> tools.directory().delete(TableFiles.name(table.number())));
        }
        cleanup.finish();
    }

    private TableWriter writer() throws IOException {
        if (writer == null) {
            number = tools.newNumber();
            writer = TableWriter.create(tools.directory(), number, tools.settings());
        }
        return writer;
    }

    private void finishTable(@Nullable BucketKey to) throws IOException {
        List<RangeDeletion> deletions = retention.rangeDeletions(from, to);
        for (RangeDeletion deletion : deletions) {
            writer().add(deletion);
        }
        if (writer != null) {
            TableProperties properties = writer.finish(!areTemporary);
            tables.add(TableMeta.whole(number, properties));
            finishedBytes += properties.fileBytes();
            TableWriter done = writer;
            writer = null;
            done.close();
        }
    }
}
