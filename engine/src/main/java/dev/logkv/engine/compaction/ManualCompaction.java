package dev.logkv.engine.compaction;

import dev.logkv.engine.compaction.Plan.Target;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.SegmentMeta;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import dev.logkv.engine.version.VersionChange;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The scope of a manual compaction: the upper runs, tables and value segments that existed when it
 * was requested. Later writes are not included, so the caller does not wait for their compaction.
 *
 * @param runs ids of the runs above the bottom level that contain part of the backlog
 * @param newestTable highest table number in the backlog
 * @param segments ids of the value segments in the backlog
 * @param recompression the files whose compression must change
 */
public record ManualCompaction(
        Set<Long> runs, long newestTable, Set<Long> segments, Recompression recompression) {

    /** The empty backlog, used when no manual compaction is pending. */
    public static final ManualCompaction NONE =
            new ManualCompaction(Set.of(), 0, Set.of(), Recompression.NONE);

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
                Recompression.NONE);
    }

    /** Returns this backlog with files whose compression must change. */
    public ManualCompaction with(Recompression files) {
        return new ManualCompaction(runs, newestTable, segments, files);
    }

    /**
     * Returns this backlog after a step. An upper run joins the backlog if part of the backlog was
     * compacted into it. So do the tables that such a step wrote: a trivial move may later take
     * them to the bottom level with obsolete tombstones still in them.
     */
    public ManualCompaction after(Plan plan, Outcome outcome) {
        return switch (plan) {
            case Plan.Merge(List<Long> sources, Target target, _, _) ->
                    after(sources, target, outcome);
            case Plan.Move(List<Long> sources, _, Target target) -> after(sources, target, outcome);
            case Plan.Nothing(), Plan.AwaitSpace(), Plan.Drop(_), Plan.Rewrite(_, _) -> this;
        };
    }

    private ManualCompaction after(List<Long> sources, Target target, Outcome outcome) {
        if (target.level() == Version.BOTTOM || Collections.disjoint(runs, sources)) {
            return this;
        }
        Set<Long> more = new HashSet<>(runs);
        if (target.run() != Target.NEW_RUN) {
            more.add(target.run());
        }
        for (VersionChange change : outcome.edit().changes()) {
            if (change instanceof VersionChange.AddRun(long id, int _)) {
                more.add(id);
            }
        }
        long newest =
                outcome.tables().stream().mapToLong(TableMeta::number).max().orElse(newestTable);
        return new ManualCompaction(more, Math.max(newestTable, newest), segments, recompression);
    }
}
