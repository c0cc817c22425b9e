package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.tree.compaction.Plan.Target;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The picker's model of a version: its sorted runs by level, and the compactions in progress. Runs
 * in {@link Quarantine} are excluded. Immutable.
 */
public final class Tree {

    /**
     * The merging of adjacent runs into one run, from its first step to its last.
     *
     * @param sources the input runs, newest first; not empty
     * @param target the output run, directly below the sources
     */
    public record Compaction(List<Run> sources, Target target) {

        public List<Long> sourceIds() {
            return sources.stream().map(Run::id).toList();
        }

        public boolean endsInBottom() {
            return target.level() == Version.BOTTOM;
        }
    }

    private final List<Run> runs;

    private final @Nullable Run bottom;
    private final List<Compaction> underWay;

    public Tree(Version version) {
        runs = Quarantine.activeRuns(version);
        bottom = runs.isEmpty() || runs.getLast().level() != Version.BOTTOM ? null : runs.getLast();
        underWay =
                runs.stream()
                        .map(Run::into)
                        .filter(into -> into != 0)
                        .distinct()
                        .map(this::compactionInto)
                        .toList();
    }

    public static long bytesOf(List<Run> runs) {
        return runs.stream().mapToLong(Run::liveBytes).sum();
    }

    public static boolean overlapsAny(List<Run> runs, TableMeta table) {
        return runs.stream().anyMatch(run -> run.overlaps(table));
    }

    public static List<TableMeta> tablesOf(List<Run> runs) {
        return runs.stream().flatMap(run -> run.tables().stream()).toList();
    }

    /** Returns the runs above the bottom, the newest first. */
    public List<Run> upper() {
        return bottom == null ? runs : runs.subList(0, runs.size() - 1);
    }

    /** Returns all runs, the newest first. */
    public List<Run> runs() {
        return runs;
    }

    /** Returns the tables of all runs. */
    public List<TableMeta> tables() {
        return tablesOf(runs);
    }

    /** Returns the tables above the bottom. */
    public List<TableMeta> upperTables() {
        return tablesOf(upper());
    }

    public List<TableMeta> bottomTables() {
        return bottom == null ? List.of() : bottom.tables();
    }

    /** Returns the runs of an upper level that no compaction is writing to, the newest first. */
    public List<Run> complete(int level) {
        return upper().stream().filter(run -> run.level() == level && isComplete(run)).toList();
    }

    /** Returns the adjacent runs that can be compacted into the bottom level, the newest first. */
    public List<Run> aboveBottom() {
        return upper().reversed().stream().takeWhile(this::isComplete).toList().reversed();
    }

    private boolean isComplete(Run run) {
        return runs.stream().noneMatch(source -> source.into() == run.id());
    }

    /** Returns whether no run that is older than all those of a compaction overlaps them. */
    public boolean hasNothingBelow(Compaction compaction) {
        List<Run> read = runsOf(compaction);
        List<Run> below = runs.subList(runs.indexOf(read.getLast()) + 1, runs.size());
        return tablesOf(read).stream().noneMatch(table -> overlapsAny(below, table));
    }

    /** Returns the compactions in progress, the one with the newest sources first. */
    public List<Compaction> underWay() {
        return underWay;
    }

    /** Returns whether a compaction into the bottom level is in progress. */
    public boolean isBottomBusy() {
        return underWay.stream().anyMatch(Compaction::endsInBottom);
    }

    /**
     * Returns the runs that a compaction reads: its sources, and its target if that already exists.
     */
    public List<Run> runsOf(Compaction compaction) {
        long target = compaction.target().run();
        return target == Target.NEW_RUN
                ? compaction.sources()
                : Stream.concat(compaction.sources().stream(), Stream.of(find(target))).toList();
    }

    public Target bottomTarget() {
        return new Target(bottom == null ? Target.NEW_RUN : bottom.id(), Version.BOTTOM);
    }

    public TableMeta find(Plan.TableOfRun place) {
        return Objects.requireNonNull(find(place.run()).table(place.number()));
    }

    private Run find(long id) {
        return runs.stream()
                .filter(run -> run.id() == id)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("there is no run " + id));
    }

    private Compaction compactionInto(long into) {
        return new Compaction(
                runs.stream().filter(run -> run.into() == into).toList(),
                new Target(into, find(into).level()));
    }
}
