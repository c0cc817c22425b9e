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
 * The work that was left when somebody asked for all of it to be done: the runs above the bottom,
 * the tables, and the segments with values of that moment. Later writes are not part of it, so
 * whoever waits for it does not wait for them.
 *
 * @param runs ids of the runs above the bottom that hold a part of it
 * @param newestTable greatest number of a table that belongs to it
 * @param segments ids of the segments with values
 */
public record Backlog(Set<Long> runs, long newestTable, Set<Long> segments) {

    /** The backlog when nobody asked for anything. */
    public static final Backlog NONE = new Backlog(Set.of(), 0, Set.of());

    public Backlog {
        runs = Set.copyOf(runs);
        segments = Set.copyOf(segments);
    }

    /** Returns all that a version holds as a backlog. */
    public static Backlog of(Version version) {
        return new Backlog(
                new Tree(version)
                        .upper().stream().map(Run::id).collect(Collectors.toUnmodifiableSet()),
                version.runs().stream()
                        .flatMap(run -> run.tables().stream())
                        .mapToLong(TableMeta::number)
                        .max()
                        .orElse(0),
                version.segments().stream()
                        .map(SegmentMeta::id)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /**
     * Returns this backlog after a step. A run joins it if a part of the backlog was merged into
     * that run. So do the tables that such a step wrote above the bottom: they may reach the bottom
     * unread, with deletions that have nothing left to hide.
     */
    public Backlog after(Plan plan, Outcome outcome) {
        return switch (plan) {
            case Plan.Merge(List<Long> sources, Target target, _, _) ->
                    after(sources, target, outcome);
            case Plan.Move(List<Long> sources, _, Target target) -> after(sources, target, outcome);
            case Plan.Nothing(), Plan.AwaitSpace(), Plan.Drop(_), Plan.Rewrite(_, _) -> this;
        };
    }

    private Backlog after(List<Long> sources, Target target, Outcome outcome) {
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
        return new Backlog(more, Math.max(newestTable, newest), segments);
    }
}
