package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.tree.version.Edit;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Isolates corrupt tables below the rest of the LSM tree, so that compaction never reads them. All
 * methods are pure functions of a version.
 *
 * <p>A corrupt table must stay above the older tables that it overlaps, and each of those must stay
 * above the older tables that it overlaps. Together they move to {@link #LEVEL}, keeping their
 * order. All other tables are newer or cover other keys, so they can stay above and form a separate
 * tree whose bottom level is {@link #ACTIVE_BOTTOM}. The order of the operations on each key never
 * changes, so readers see an ordinary version.
 */
public final class Quarantine {

    /** The level of quarantined runs; no run is below it. On disk: never renumber. */
    private static final int LEVEL = Version.BOTTOM - 1;

    /**
     * The level that acts as the bottom level while there is a quarantine. On disk: never renumber.
     */
    private static final int ACTIVE_BOTTOM = LEVEL - 1;

    /** The level of runs that must be compacted into the bottom after a quarantine has shrunk. */
    private static final int RELEASED = ACTIVE_BOTTOM - 1;

    private Quarantine() {}

    /** Returns the quarantined runs, the newest first. A corrupt table is alone in its run. */
    public static List<Run> runs(Version version) {
        return lastLevel(version) == LEVEL ? version.level(LEVEL) : List.of();
    }

    /** Returns the level that compactions end in. */
    public static int bottomLevel(Version version) {
        int last = lastLevel(version);
        return last == LEVEL || last == ACTIVE_BOTTOM ? ACTIVE_BOTTOM : Version.BOTTOM;
    }

    /** Returns the runs outside the quarantine, with their bottom at {@link Version#BOTTOM}. */
    public static List<Run> activeRuns(Version version) {
        if (bottomLevel(version) == Version.BOTTOM) {
            return version.runs();
        }
        return version.runs().stream()
                .filter(run -> run.level() != LEVEL)
                .map(run ->
                        run.level() == ACTIVE_BOTTOM
                                ? new Run(run.id(), Version.BOTTOM, 0, run.tables())
                                : run)
                .toList();
    }

    /**
     * Returns the edit that quarantines these corrupt tables with the tables that must stay below
     * them, and releases all others. Returns null if the version is already arranged that way. The
     * edit cancels the compactions in progress; their completed steps are kept.
     */
    public static @Nullable Outcome arrange(Version version, Set<Long> corrupt, TreeTools tools) {
        if (corrupt.isEmpty() && bottomLevel(version) == Version.BOTTOM) {
            return null;
        }
        List<Run> wanted = wanted(version, corrupt);
        if (!wanted.isEmpty() && wanted.equals(runs(version))) {
            return null;
        }
        Set<Long> quarantined = new HashSet<>();
        wanted.forEach(run -> run.tables().forEach(table -> quarantined.add(table.number())));
        StepEdit edit = new StepEdit(version);
        List<Run> lower = new ArrayList<>();
        for (Run run : version.runs().reversed()) {
            edit.mergeInto(run.id(), 0);
            for (TableMeta table : run.tables()) {
                if (run.level() >= RELEASED || quarantined.contains(table.number())) {
                    edit.remove(run.id(), table.number());
                }
            }
            if (run.level() >= RELEASED) {
                sink(filter(run, table -> !quarantined.contains(table.number())), lower);
            }
        }
        List<VersionChange> changes = new ArrayList<>(edit.build().changes());
        wanted.reversed().forEach(run -> add(run, tools.newNumber(), LEVEL, changes));
        int level = wanted.isEmpty() ? Version.BOTTOM : ACTIVE_BOTTOM;
        for (Run run : lower) {
            add(run, tools.newNumber(), level, changes);
            level = RELEASED;
        }
        return new Outcome(new Edit(changes), List.of(), List.of());
    }

    /** Returns the parts of runs that belong in quarantine, the newest first. */
    private static List<Run> wanted(Version version, Set<Long> corrupt) {
        List<Run> wanted = new ArrayList<>();
        for (Run run : version.runs()) {
            Run beneath =
                    filter(
                            run,
                            table ->
                                    !corrupt.contains(table.number())
                                            && Tree.overlapsAny(wanted, table));
            if (!beneath.tables().isEmpty()) {
                wanted.add(beneath);
            }
            for (TableMeta table : run.tables()) {
                if (corrupt.contains(table.number())) {
                    wanted.add(new Run(run.id(), run.level(), 0, List.of(table)));
                }
            }
        }
        return wanted;
    }

    /**
     * Adds each table of a run to the oldest run that it can join without passing a table that it
     * overlaps, so that little is left to compact.
     *
     * @param older the runs to add to, oldest first
     */
    private static void sink(Run run, List<Run> older) {
        SortedMap<Integer, List<TableMeta>> byIndex = new TreeMap<>();
        for (TableMeta table : run.tables()) {
            int index = older.size();
            while (index > 0 && !older.get(index - 1).overlaps(table)) {
                index--;
            }
            byIndex.computeIfAbsent(index, ignored -> new ArrayList<>()).add(table);
        }
        byIndex.forEach((index, tables) -> {
            if (index < older.size()) {
                tables.addAll(older.remove((int) index).tables());
                tables.sort(Comparator.comparing(TableMeta::first));
            }
            older.add(index, new Run(run.id(), run.level(), 0, tables));
        });
    }

    private static Run filter(Run run, Predicate<TableMeta> kept) {
        return new Run(run.id(), run.level(), 0, run.tables().stream().filter(kept).toList());
    }

    private static void add(Run run, long id, int level, List<VersionChange> changes) {
        changes.add(new VersionChange.AddRun(id, level));
        run.tables().forEach(table -> changes.add(new VersionChange.AddTable(id, table)));
    }

    private static int lastLevel(Version version) {
        return version.runs().isEmpty() ? Version.BOTTOM : version.runs().getLast().level();
    }
}
