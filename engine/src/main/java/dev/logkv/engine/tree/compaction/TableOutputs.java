package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.table.format.TableProperties;
import dev.logkv.engine.table.write.TableWriter;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.VersionChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes the output tables of a flush or compaction. It writes the operations that the {@link
 * Retention} keeps, and starts a new table at the keys that the caller chooses; range tombstones
 * are split at the same keys. Closing before {@link #finish} deletes all output. Not thread-safe.
 */
public final class TableOutputs implements AutoCloseable {

    private final TreeTools tools;
    private final Retention retention;
    private final ValueOutput values;
    private final WorkControl control;
    private final List<TableMeta> tables = new ArrayList<>();
    private @Nullable TableWriter writer;
    private long number;

    /** The lower bound of the current table, which is the end of the previous one. */
    private @Nullable BucketKey from;

    private List<VersionChange.AddSegment> segments = List.of();
    private long finishedBytes;
    private long unreadable;
    private boolean areTemporary;
    private boolean trains = true;
    private boolean finished;

    /**
     * @param values the output for values; closed by this object
     * @param control receives the number of bytes written when this object is closed
     */
    public TableOutputs(
            TreeTools tools, Retention retention, ValueOutput values, WorkControl control) {
        this.tools = tools;
        this.retention = retention;
        this.values = values;
        this.control = control;
    }

    /**
     * Marks the tables as temporary: they are merged into others and deleted before any version
     * refers to them. They are not synced, so most of their data never reaches the disk.
     */
    public TableOutputs temporary() {
        areTemporary = true;
        trains = false;
        return this;
    }

    /** Sets whether the tables that start from now on may get compression dictionaries. */
    void trainIf(boolean isWorthwhile) {
        trains = isWorthwhile;
    }

    /** Writes the next operation if the retention keeps it, and returns the decision. */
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
     * Omits the next operation because it is unreadable. It still shadows the versions that it
     * replaced, so that no older value reappears.
     */
    public void addUnreadable(Operation operation, long sequence) {
        Fate fate = retention.decide(operation, sequence);
        unreadable += fate == Fate.KEPT || fate == Fate.KEPT_AS_TOMBSTONE ? 1 : 0;
    }

    /** Returns the approximate size of the current table, in bytes. */
    public long bytes() {
        return writer == null ? 0 : writer.bytes(tools.shape().workFactor());
    }

    /** Returns the approximate total of bytes written, including value segments. */
    long totalBytes() {
        return finishedBytes + bytes() + values.bytes();
    }

    /** Finishes the current table. Later operations must not sort before the given key. */
    public void divide(BucketKey at) throws IOException {
        finishTable(at);
        from = at;
    }

    /**
     * Finishes the last table and returns all tables. Unless temporary, they are synced, but the
     * directory must also be synced for them to survive a crash.
     *
     * @param to the exclusive end key of the tables, or null for no upper bound
     * @throws IllegalStateException if the tables' entry count differs from the number of
     *     operations kept
     */
    public List<TableMeta> finish(@Nullable BucketKey to) throws IOException {
        finishTable(to);
        long written = tables.stream().mapToLong(TableMeta::entries).sum();
        if (written != retention.tally().written() - unreadable) {
            throw new IllegalStateException(
                    String.format(
                            Locale.ROOT,
                            "tables %s have %,d operations, but %,d were kept: %s",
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

    /** Returns the new value segments; empty before {@link #finish}. */
    public List<VersionChange.AddSegment> segments() {
        return segments;
    }

    @Override
    public void close() throws IOException {
        control.ended(totalBytes());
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
            writer =
                    TableWriter.create(
                            tools.directory(),
                            number,
                            trains ? tools.settings() : tools.settings().withoutTraining());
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
