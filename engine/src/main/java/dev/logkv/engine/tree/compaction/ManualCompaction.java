package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.tree.compaction.Plan.TableOfRun;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a manual compaction, or <em>backlog</em>: the upper runs, tables and value segments
 * that existed when it was requested. Later writes are not included, so the caller does not wait
 * for their compaction.
 *
 * <p>A full compaction guarantees that deleted data is erased: it rewrites every file that may
 * contain a dead value, however small. It therefore relies on the exact properties of the files,
 * and never on samples.
 *
 * @param runs ids of the runs above the bottom level that contain part of the backlog
 * @param newestTable no table of the backlog has a higher number
 * @param segments ids of the value segments in the backlog
 * @param recompression the files whose compression must change
 * @param range the scope of a compaction of one key range, in which case the other components are
 *     empty; null for a full compaction
 */
public record ManualCompaction(
        Set<Long> runs,
        long newestTable,
        Set<Long> segments,
        Recompression recompression,
        @Nullable RangeCompaction range) {

    /** The empty backlog, used when no manual compaction is pending. */
    public static final ManualCompaction NONE =
            new ManualCompaction(Set.of(), 0, Set.of(), Recompression.NONE, null);

    public ManualCompaction {
        runs = Set.copyOf(runs);
        segments = Set.copyOf(segments);
    }

    /** Returns a backlog that covers the entire version. */
    public static ManualCompaction of(Version version) {
        List<Run> upper = new Tree(version).upper();
        return new ManualCompaction(
                upper.stream().map(Run::id).collect(Collectors.toSet()),
                version.nextNumber() - 1,
                Relocation.idsOf(version.segments()),
                Recompression.NONE,
                null);
    }

    /** Returns a backlog that covers a key range. */
    public static ManualCompaction of(Version version, KeySpan span) {
        return NONE.with(RangeCompaction.of(version, span));
    }

    /** Returns a backlog that covers the tables of a key range, but no value segments. */
    public static ManualCompaction ofTables(Version version, KeySpan span) {
        return NONE.with(
                new RangeCompaction(
                        span, RangeCompaction.of(version, span).tables(), Map.of(), false));
    }

    /** Returns this backlog with files whose compression must change. */
    public ManualCompaction with(Recompression files) {
        return new ManualCompaction(runs, newestTable, segments, files, range);
    }

    private ManualCompaction with(RangeCompaction part) {
        return new ManualCompaction(runs, newestTable, segments, recompression, part);
    }

    /** Returns whether the backlog is fully compacted. */
    public boolean isSettled(Version version, long nowMillis) {
        Tree tree = new Tree(version);
        return sourcesIn(tree.upper()).isEmpty()
                && (range == null || range.next(version) == null)
                && nextTable(tree, nowMillis) == null
                && dueSegments(version, Long.MAX_VALUE).isEmpty();
    }

    /** Returns the size of the backlog's tables that have not been compacted yet. */
    public long remainingTableBytes(Version version) {
        LongPredicate isLeft = range == null ? n -> n <= newestTable : range.tables()::contains;
        List<TableMeta> tables = new Tree(version).tables();
        return tables.stream().mapToLong(t -> isLeft.test(t.number()) ? t.liveBytes() : 0).sum();
    }

    /** Returns the size of the values to move. It grows as compactions find dead values. */
    public long remainingValueBytes(Version version) {
        return dueSegments(version, Long.MAX_VALUE).stream()
                .mapToLong(SegmentMeta::liveBytes)
                .sum();
    }

    /**
     * Returns the runs to compact: the newest of the given runs that is in the backlog, and all
     * older runs.
     *
     * @param upper adjacent runs, newest first
     */
    public List<Run> sourcesIn(List<Run> upper) {
        return upper.stream().dropWhile(run -> !runs.contains(run.id())).toList();
    }

    /** Returns the next table of the bottom level to rewrite, or null. */
    public @Nullable TableMeta nextTable(Tree tree, long nowMillis) {
        for (TableMeta table : tree.bottomTables()) {
            if (recompression.tables().contains(table.number())
                    || (table.number() <= newestTable && mayHaveGarbage(table, nowMillis))) {
                return table;
            }
        }
        return null;
    }

    /** Returns whether a table may have garbage that is independent of other tables. */
    static boolean mayHaveGarbage(TableMeta table, long nowMillis) {
        return table.cutFrom() != null || table.properties().mayHaveGarbage(nowMillis);
    }

    /**
     * Returns the value segments whose live values must still be relocated, limited to those that
     * fit into the free space.
     */
    public List<SegmentMeta> dueSegments(Version version, long freeBytes) {
        return Relocation.within(freeBytes, version, this::isDue);
    }

    /**
     * Returns whether a segment's live values must be relocated, so that it can be deleted. A full
     * compaction always does this for former log segments in its backlog. They may hold deleted
     * data that no statistics show: small values, and the earlier contents of a recycled file.
     */
    private boolean isDue(SegmentMeta segment) {
        if (range != null) {
            return range.isDue(segment);
        }
        return recompression.segments().contains(segment.id())
                || (segments.contains(segment.id())
                        && (Relocation.reclaimable(segment) > 0
                                || SegmentId.isOfLog(segment.id())));
    }

    /**
     * Returns this backlog after a step. An upper run joins the backlog if part of the backlog was
     * compacted into it. So do the tables that such a step wrote: a trivial move may later take
     * them to the bottom level with obsolete tombstones still in them. New value segments join the
     * backlog as long as it has upper runs, because those runs may delete values in the new
     * segments.
     *
     * @param before the version that the step was planned for
     */
    public ManualCompaction after(Plan plan, Version before, Outcome outcome) {
        if (range != null) {
            return with(range.after(plan, before, outcome));
        }
        if (sourcesIn(new Tree(before).upper()).isEmpty()) {
            return this;
        }
        Set<Long> moreSegments = new HashSet<>(segments);
        outcome.segments().forEach(segment -> moreSegments.add(segment.id()));
        Set<Long> moreRuns = new HashSet<>(runs);
        long newest = newestTable;
        boolean isOfBacklog =
                plan instanceof Plan.Rewrite(TableOfRun table, var ignored)
                        ? runs.contains(table.run())
                        : plan instanceof Plan.OfCompaction step
                                && step.target().level() != Version.BOTTOM
                                && !Collections.disjoint(runs, step.sources());
        for (VersionChange change : outcome.edit().changes()) {
            if (isOfBacklog
                    && change instanceof VersionChange.AddTable(long run, TableMeta table)) {
                moreRuns.add(run);
                newest = Math.max(newest, table.number());
            }
        }
        return new ManualCompaction(moreRuns, newest, moreSegments, recompression, null);
    }
}
