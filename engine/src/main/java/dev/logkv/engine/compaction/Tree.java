package dev.logkv.engine.compaction;

import dev.logkv.engine.compaction.Plan.Target;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The picker's model of a version: its sorted runs by level, and the rounds in progress. Runs in
 * {@link Quarantine} are excluded. Immutable.
 */
final class Tree {

    /**
     * One complete compaction of adjacent runs into one run, from its first step to its last.
     *
     * @param sources the input runs, newest first; not empty
     * @param target the output run, directly below the sources
     */
    record Round(List<Run> sources, Target target) {

        List<Long> sourceIds() {
            return sources.stream().map(Run::id).toList();
        }
    }

    private final List<Run> runs;

    /**
     * Ids of the target runs of the rounds in progress. They have received only the keys of the
     * completed steps.
     */
    private final Set<Long> targets;

    Tree(Version version) {
        runs = Quarantine.activeRuns(version);
        targets =
                runs.stream()
                        .map(Run::into)
                        .filter(into -> into != 0)
                        .collect(Collectors.toUnmodifiableSet());
    }

    @Nullable Run bottom() {
        return runs.isEmpty() || runs.getLast().level() != Version.BOTTOM ? null : runs.getLast();
    }

    /** Returns the runs above the bottom, the newest first. */
    List<Run> upper() {
        return bottom() == null ? runs : runs.subList(0, runs.size() - 1);
    }

    /** Returns all runs, the newest first. */
    List<Run> runs() {
        return runs;
    }

    /** Returns the tables of all runs. */
    List<TableMeta> tables() {
        return runs.stream().flatMap(run -> run.tables().stream()).toList();
    }

    /** Returns the tables above the bottom. */
    List<TableMeta> upperTables() {
        return upper().stream().flatMap(run -> run.tables().stream()).toList();
    }

    /** Returns the runs of an upper level that no round is writing to, the newest first. */
    List<Run> complete(int level) {
        return upper().stream()
                .filter(run -> run.level() == level && !targets.contains(run.id()))
                .toList();
    }

    /**
     * Returns the adjacent runs directly above the bottom level that can be compacted into it
     * together.
     *
     * @param levelMin the topmost level to include
     */
    List<Run> aboveBottom(int levelMin) {
        List<Run> upper = upper();
        int from = upper.size();
        while (from > 0
                && upper.get(from - 1).level() >= levelMin
                && !targets.contains(upper.get(from - 1).id())) {
            from--;
        }
        return upper.subList(from, upper.size());
    }

    /** Returns the runs that are older than both the sources and the target. */
    List<Run> below(Target target, List<Run> sources) {
        int index =
                1
                        + runs.indexOf(
                                target.run() == Target.NEW_RUN
                                        ? sources.getLast()
                                        : find(target.run()));
        return runs.subList(index, runs.size());
    }

    /** Returns the rounds in progress, the one with the newest sources first. */
    List<Round> underWay() {
        List<Round> rounds = new ArrayList<>();
        runs.stream()
                .map(Run::into)
                .filter(into -> into != 0)
                .distinct()
                .forEach(into -> rounds.add(roundInto(into)));
        return rounds;
    }

    /** Returns whether a round into the bottom level is in progress. */
    boolean isBottomBusy() {
        return underWay().stream().anyMatch(round -> round.target().level() == Version.BOTTOM);
    }

    /** Returns the runs that a round reads: its sources, and its target if that already exists. */
    List<Run> runsOf(Round round) {
        long target = round.target().run();
        return target == Target.NEW_RUN
                ? round.sources()
                : Stream.concat(round.sources().stream(), Stream.of(find(target))).toList();
    }

    Target bottomTarget() {
        Run bottom = bottom();
        return new Target(bottom == null ? Target.NEW_RUN : bottom.id(), Version.BOTTOM);
    }

    Run find(long id) {
        return runs.stream()
                .filter(run -> run.id() == id)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("there is no run " + id));
    }

    private Round roundInto(long into) {
        return new Round(
                runs.stream().filter(run -> run.into() == into).toList(),
                new Target(into, find(into).level()));
    }
}
