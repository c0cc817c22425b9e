package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites one table in place, at any level, to limit the effects of corruption or to compact a key
 * range. It drops the entries that newer runs shadow for every snapshot that could see them, and
 * relocates intact values out of corrupt segments. A corrupt value keeps its pointer, so that reads
 * of it keep failing. Not thread-safe.
 */
public final class TableRewriter {

    /** How many entries are sampled to estimate how much of a table is dead. */
    private static final int SAMPLES = 32;

    /** A background rewrite is worthwhile if at least this fraction of the samples is dead. */
    private static final double DEAD_MIN = 0.25;

    private final StepContext context;
    private final Run run;
    private final TableMeta meta;
    private final Table table;
    private final RunLookup newer;
    private final Stripes stripes;

    /** The only keys that are looked up in newer runs, or null for all. */
    private @Nullable KeySpan span;

    /** Whether the value of the current operation is corrupt. */
    private boolean isValueCorrupt;

    public TableRewriter(StepContext context, Run run, TableMeta meta) {
        this.context = context;
        this.run = run;
        this.meta = meta;
        this.table = context.files().table(meta.number());
        this.newer =
                RunLookup.above(run, context.version(), context.files()::table).overlapping(meta);
        this.stripes = new Stripes(context.snapshots());
    }

    /** Returns whether any entry is dead. Reads up to the whole table. */
    public boolean hasDeadEntry() {
        TableCursor cursor = table.cursorForCompaction(meta.first());
        while (cursor.next() && context.control().shouldContinue()) {
            if (isDead(cursor)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether enough entries are dead to justify a rewrite, based on samples.
     *
     * @param isSpaceWanted whether writers lack disk space, in which case any gain justifies it
     */
    public boolean isWasteful(boolean isSpaceWanted) {
        List<BucketKey> samples = table.places(SAMPLES).toList();
        long dead = samples.stream().filter(this::isDeadAt).count();
        return dead > 0 && (isSpaceWanted || dead >= DEAD_MIN * samples.size());
    }

    /** Returns whether a rewrite would leave fewer pointers into corrupt segments. */
    public boolean releasesCorruptSegment() {
        for (ValueReference reference : meta.references()) {
            CorruptSegment segment = context.corruptSegments().get(reference.segment());
            if (segment != null && reference.count() > liveCorruptValues(segment)) {
                return true;
            }
        }
        return false;
    }

    private long liveCorruptValues(CorruptSegment segment) {
        long count = 0;
        for (BucketKey key : segment.keys()) {
            if (key.compareTo(meta.first()) >= 0 && key.compareTo(meta.last()) <= 0) {
                TableCursor versions = table.cursor(key, KeySpan.closed(key, key).to(), false);
                while (versions.next()) {
                    if (segment.isCorrupt(versions.operation()) && !isDead(versions)) {
                        count++;
                    }
                }
            }
        }
        return count;
    }

    private boolean isDeadAt(BucketKey place) {
        TableCursor cursor = table.cursor(place, null, false);
        return cursor.next() && (meta.first().compareTo(cursor.operation()) > 0 || isDead(cursor));
    }

    private boolean isDead(EntryCursor entry) {
        Operation operation = entry.operation();
        return (operation.kind() != OperationKind.DELETE
                        && !operation.isLiveAt(context.nowMillis()))
                || isHidden(entry);
    }

    private boolean isHidden(EntryCursor entry) {
        Operation operation = entry.operation();
        if (span != null
                && (span.from().compareTo(operation) > 0 || span.to().compareTo(operation) <= 0)) {
            return false;
        }
        int stripe = stripes.of(entry.sequence());
        return stripe < stripes.count()
                && newer.hides(BucketKey.of(operation), stripes.end(stripe));
    }

    /**
     * Rewrites an intact table if it may have garbage, and also drops the tombstones that shadow
     * nothing in older runs. The caller has checked that there is space for it.
     *
     * @param keys the keys whose overwritten and deleted entries are to be dropped
     * @return an empty edit if the table has no garbage, or null if the step was cancelled
     */
    @Nullable Outcome sweep(KeySpan keys) throws IOException {
        span = keys;
        if (!ManualCompaction.mayHaveGarbage(meta, context.nowMillis()) && !hasDeadEntry()) {
            return context.control().isStopped() ? null : Outcome.NONE;
        }
        TableInput input = new TableInput(run.id(), meta, table);
        RunLookup older =
                new RunLookup(context.version().olderThan(run.id()), context.files()::table);
        return write(input, retention(input.rangeDeletions()).above(older), Set.of());
    }

    /** Rewrites an intact table. Returns null if the disk is too full or the step was cancelled. */
    public @Nullable Outcome rewrite() throws IOException {
        TableInput input = new TableInput(run.id(), meta, table);
        return write(input, input.rangeDeletions());
    }

    /**
     * Like {@link #rewrite}, but keeps only the intact entries of a corrupt table. Its lost key
     * ranges must be unreachable for every reader.
     */
    public @Nullable Outcome salvage(CorruptTable corrupt) throws IOException {
        return write(corrupt.intactEntries(meta.first()), corrupt.rangeDeletions(meta.first()));
    }

    private @Nullable Outcome write(EntryCursor entries, List<RangeDeletion> deletions)
            throws IOException {
        TreeTools tools = context.tools();
        Set<Long> sparse =
                Relocation.inPassing(context.version(), tools.values(), context.freeBytes() / 2);
        Set<Long> leaving = new HashSet<>(Relocation.some(sparse, meta, tools.shape().stepBytes()));
        leaving.addAll(context.corruptSegments().keySet());
        if (meta.properties().fileBytes() + Relocation.bytesIn(leaving, meta)
                >= context.freeBytes()) {
            return null;
        }
        return write(entries, retention(deletions), leaving);
    }

    private Retention retention(List<RangeDeletion> deletions) {
        return new Retention(
                context.snapshots(), context.nowMillis(), false, RangeDeletions.of(deletions));
    }

    private @Nullable Outcome write(EntryCursor entries, Retention retention, Set<Long> leaving)
            throws IOException {
        TreeTools tools = context.tools();
        ValueOutput values =
                new ValueOutput(
                        tools,
                        context.nowMillis(),
                        context.files()::segment,
                        id -> !isValueCorrupt && leaving.contains(id),
                        ValueOutput.NO_SEGMENT);
        try (TableOutputs outputs = new TableOutputs(tools, retention, values, context.control())) {
            while (entries.next()) {
                if (!context.control().shouldContinue()) {
                    return null;
                }
                if (!isHidden(entries)) {
                    isValueCorrupt = hasCorruptValue(entries.operation());
                    outputs.add(entries.operation(), entries.sequence());
                }
            }
            List<TableMeta> tables = outputs.finish(null);
            StepEdit edit = new StepEdit(context.version());
            edit.remove(run.id(), meta.number());
            outputs.segments().forEach(edit::add);
            tables.forEach(output -> edit.add(run.id(), output));
            return new Outcome(edit.build(), tables, outputs.segments());
        } catch (IllegalStateException unexpected) {
            tools.compactor().verify(List.of(meta.number()), context.control(), unexpected);
            throw unexpected;
        }
    }

    private boolean hasCorruptValue(Operation operation) {
        long id = CorruptSegment.segmentOf(operation);
        CorruptSegment segment = context.corruptSegments().get(id);
        return segment != null && !segment.verify(operation, context.files().segment(id));
    }
}
