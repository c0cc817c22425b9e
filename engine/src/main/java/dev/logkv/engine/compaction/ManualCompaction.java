package dev.logkv.engine.compaction;

import dev.logkv.engine.compaction.Plan.TableOfRun;
import dev.logkv.engine.compaction.Plan.Target;
import dev.logkv.engine.entry.KeySpan;
import dev.logkv.engine.entry.SegmentId;
import dev.logkv.engine.table.TableProperties;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import dev.logkv.engine.version.VersionChange;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a manual compaction, or <em>backlog</em>: the upper runs, tables and value segments
 * that existed when it was requested. Later writes are not included, so the caller does not wait
 * for their compaction.
 *
 * <p>A full compaction erases: it rewrites every file that may contain a dead value, however small.
 * It therefore relies on the exact properties of the files, and never on samples.
 *
 * @param runs ids of the runs above the bottom level that contain part of the backlog
 * @param newestTable highest table number in the backlog
 * @param segments ids of the value segments in the backlog
 * @param recompression the files whose compression must change
 * @param range the scope of a compaction of one key range, which has none of the above; or null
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
        return new ManualCompaction(
                new Tree(version)
                        .upper().stream().map(Run::id).collect(Collectors.toUnmodifiableSet()),
                version.runs().stream()
                        .flatMap(run -> run.tables().stream())
                        .mapToLong(TableMeta::number)
                        .max()
                        .orElse(0),
                version.segments().stream()
                        .map(SegmentMeta::id)
                        .collect(Collectors.toUnmodifiableSet()),
                Recompression.NONE,
                null);
    }

    /** Returns a backlog that covers a key range. */
    public static ManualCompaction of(Version version, KeySpan span) {
        return NONE.with(RangeCompaction.of(version, span));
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
        return !hasRunIn(tree)
                && nextSweep(version).isEmpty()
                && nextTable(tree, nowMillis).isEmpty()
                && dueSegments(version).isEmpty();
    }

    /** Returns the size of the backlog's tables that have not been compacted yet. */
    public long remainingTableBytes(Version version) {
        return new Tree(version)
                .tables().stream()
                        .filter(
                                table ->
                                        range == null
                                                ? table.number() <= newestTable
                                                : range.tables().contains(table.number()))
                        .mapToLong(TableMeta::liveBytes)
                        .sum();
    }

    /** Returns the size of the values to move. It grows as compactions find dead values. */
    public long remainingValueBytes(Version version) {
        return version.segments().stream()
                .filter(this::isDue)
                .mapToLong(SegmentMeta::liveBytes)
                .sum();
    }

    private boolean hasRunIn(Tree tree) {
        return tree.upper().stream().anyMatch(run -> runs.contains(run.id()));
    }

    /** Returns the next table of a range to sweep. */
    Optional<TableOfRun> nextSweep(Version version) {
        return range == null ? Optional.empty() : range.next(version);
    }

    /** Returns whether the last step was a sweep or rewrite for a range. */
    boolean hadTurn() {
        return range != null && range.hadTurn();
    }

    /** Returns the next table of the bottom level to rewrite. */
    Optional<TableMeta> nextTable(Tree tree, long nowMillis) {
        Run bottom = tree.bottom();
        return bottom == null
                ? Optional.empty()
                : bottom.tables().stream()
                        .filter(
                                table ->
                                        recompression.tables().contains(table.number())
                                                || (table.number() <= newestTable
                                                        && mayHaveGarbage(table, nowMillis)))
                        .findFirst();
    }

    /** Returns whether a table may have garbage that is independent of other tables. */
    static boolean mayHaveGarbage(TableMeta table, long nowMillis) {
        TableProperties properties = table.properties();
        return table.cutFrom() != null
                || properties.deadBytes() > 0
                || properties.rangeDeletions() > 0
                || (properties.expiring() > 0 && properties.expiryMinMillis() <= nowMillis);
    }

    /** Returns the value segments that are left to empty. */
    Set<Long> dueSegments(Version version) {
        return version.segments().stream()
                .filter(this::isDue)
                .map(SegmentMeta::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * A segment of the log is always due for erasure. It also contains small values, and a recycled
     * file has those of an earlier segment.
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
     * them to the bottom level with obsolete tombstones still in them. New value segments join it
     * while it has upper runs, which may delete some of their values.
     *
     * @param before the version that the step was planned for
     */
    public ManualCompaction after(Plan plan, Version before, Outcome outcome) {
        if (range != null) {
            return with(range.after(plan, before, outcome));
        }
        Tree tree = new Tree(before);
        if (!hasRunIn(tree)) {
            return this;
        }
        Set<Long> moreSegments = new HashSet<>(segments);
        outcome.segments().forEach(segment -> moreSegments.add(segment.id()));
        Set<Long> moreRuns = new HashSet<>(runs);
        boolean staysAbove =
                switch (plan) {
                    case Plan.Merge(List<Long> sources, Target target, _, _) ->
                            follow(sources, target, outcome, moreRuns);
                    case Plan.Move(List<Long> sources, _, Target target) ->
                            follow(sources, target, outcome, moreRuns);
                    case Plan.Rewrite(TableOfRun table, _) -> runs.contains(table.run());
                    case Plan.Nothing(),
                            Plan.AwaitSpace(),
                            Plan.Flush(_),
                            Plan.Drop(_),
                            Plan.Sweep(_, _) ->
                            false;
                };
        long newest =
                outcome.tables().stream()
                        .filter(_ -> staysAbove)
                        .mapToLong(TableMeta::number)
                        .reduce(newestTable, Math::max);
        return new ManualCompaction(moreRuns, newest, moreSegments, recompression, null);
    }

    /**
     * Adds the target to a set of runs, if it is an upper run that receives part of the backlog.
     */
    private boolean follow(List<Long> sources, Target target, Outcome outcome, Set<Long> more) {
        if (target.level() == Version.BOTTOM || Collections.disjoint(runs, sources)) {
            return false;
        }
        if (target.run() != Target.NEW_RUN) {
            more.add(target.run());
        }
        for (VersionChange change : outcome.edit().changes()) {
            if (change instanceof VersionChange.AddRun(long id, int _)) {
                more.add(id);
            }
        }
        return true;
    }
}
