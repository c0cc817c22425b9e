package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.ReferenceTally;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.table.format.TableProperties;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Applies the changes of an edit to a version and validates them. An invalid change throws {@link
 * IllegalStateException}. Not thread-safe.
 *
 * <p>A run or table that a change refers to must exist when the change is applied. The following
 * invariants are checked only after all changes, so that a table may be added to a run before the
 * table that it replaces is removed:
 *
 * <ul>
 *   <li>The tables of a run do not overlap.
 *   <li>No table is in two runs.
 *   <li>If run A is being compacted into run B, so is every run between A and B.
 * </ul>
 */
final class VersionBuilder {

    private static final Comparator<TableMeta> BY_KEYS =
            (a, b) -> {
                int order = a.first().compareTo(b.first());
                return order != 0 ? order : a.last().compareTo(b.last());
            };

    private final Map<Long, RunBuilder> runs = new LinkedHashMap<>();
    private final Set<Long> added = new HashSet<>();

    /** The file lengths of the value segments, by segment id. */
    private final SortedMap<Long, Long> segments = new TreeMap<>();

    private LogAnchor log;
    private long nextNumber;
    private UUID branch;

    VersionBuilder(Version version) {
        log = version.log();
        nextNumber = version.nextNumber();
        branch = version.branch();
        version.runs().forEach(run -> runs.put(run.id(), new RunBuilder(run)));
        version.segments().forEach(segment -> segments.put(segment.id(), segment.fileBytes()));
    }

    void apply(VersionChange change) {
        switch (change) {
            case VersionChange.AddRun(long id, int level) -> addRun(id, level);
            case VersionChange.RemoveRun(long id) -> removeRun(id);
            case VersionChange.MergeInto(long id, long into) -> run(id).into = into;
            case VersionChange.AddTable(long id, TableMeta table) -> addTable(run(id), table);
            case VersionChange.RemoveTable(long id, long number) -> removeTable(run(id), number);
            case VersionChange.CutTable cut -> cutTable(run(cut.run()), cut);
            case VersionChange.AddSegment(long id, long fileBytes) -> addSegment(id, fileBytes);
            case VersionChange.MoveLog(LogAnchor anchor) -> moveLog(anchor);
            case VersionChange.Branch(UUID id) -> branch = id;
        }
    }

    private void addRun(long id, int level) {
        require(id >= 1, "run %d cannot be added: ids begin with 1", id);
        require(
                level >= 0 && level <= Version.BOTTOM,
                "run %d cannot be added at level %d: levels are 0 to %d",
                id,
                level,
                Version.BOTTOM);
        require(!runs.containsKey(id), "run %d cannot be added: it already exists", id);
        for (RunBuilder other : runs.values()) {
            require(
                    other.level != level || level != Version.BOTTOM,
                    "run %d cannot be added at the bottom: run %d is there",
                    id,
                    other.id);
            require(
                    other.level != level || other.id < id,
                    "run %d cannot be added at level %d: it would be older than run %d there",
                    id,
                    level,
                    other.id);
        }
        runs.put(id, new RunBuilder(new Run(id, level, 0, List.of())));
        numberSeen(id);
    }

    private void removeRun(long id) {
        int left = run(id).size();
        require(left == 0, "run %d cannot be removed: it has %d tables", id, left);
        runs.remove(id);
    }

    private void addTable(RunBuilder run, TableMeta table) {
        long number = table.number();
        TableProperties properties = table.properties();
        require(number >= 1, "table %d cannot be added: numbers begin with 1", number);
        require(
                properties.first().compareTo(properties.last()) <= 0,
                "table %d cannot be added: its first key %s is after its last key %s",
                number,
                properties.first(),
                properties.last());
        require(
                properties.entries() >= 0 && properties.entries() + properties.rangeDeletions() > 0,
                "table %d cannot be added: it is empty",
                number);
        require(
                table.cutFrom() == null
                        ? table.cutEntries() == 0
                        : table.cutEntries() >= 0
                                && table.cutEntries() <= properties.entries()
                                && table.cutFrom().compareTo(properties.last()) <= 0,
                "table %d cannot be added: it has %d entries, of which %d are cut off at %s",
                number,
                properties.entries(),
                table.cutEntries(),
                String.valueOf(table.cutFrom()));
        checkReferences(table);
        require(
                run.tables().putIfAbsent(number, table) == null,
                "table %d cannot be added: run %d has it already",
                number,
                run.id);
        added.add(number);
        numberSeen(number);
    }

    private static void removeTable(RunBuilder run, long number) {
        require(
                run.tables().remove(number) != null,
                "table %d cannot be removed: it is not in run %d",
                number,
                run.id);
    }

    private static void cutTable(RunBuilder run, VersionChange.CutTable cut) {
        long number = cut.number();
        BucketKey from = cut.from();
        long cutEntries = cut.cutEntries();
        TableMeta table = run.tables().get(number);
        if (table == null) {
            throw misfit("table %d cannot be cut: it is not in run %d", number, run.id);
        }
        require(
                from.compareTo(table.first()) > 0 && from.compareTo(table.last()) <= 0,
                "table %d cannot be cut at %s: its remaining keys are from %s to %s",
                number,
                from,
                table.first(),
                table.last());
        require(
                cutEntries >= table.cutEntries() && cutEntries <= table.properties().entries(),
                "table %d cannot be cut after %d entries: it has %d, and %d are cut off already",
                number,
                cutEntries,
                table.properties().entries(),
                table.cutEntries());
        TableMeta left = table.cut(from, cutEntries, cut.cutReferences());
        checkReferences(left);
        run.tables().put(number, left);
    }

    /**
     * Checks a table's counts of value-log references. The cut-off part must not have more
     * references than the whole table, and the remaining part no more references than entries.
     */
    private static void checkReferences(TableMeta table) {
        long count = 0;
        for (ValueReference left : table.references()) {
            require(
                    left.count() > 0 && left.bytes() >= 0,
                    "table %d cannot point to %d values of segment %d",
                    table.number(),
                    left.count(),
                    left.segment());
            count += left.count();
        }
        require(
                count <= table.entries(),
                "table %d cannot point to %d values: it has %d entries",
                table.number(),
                count,
                table.entries());
    }

    private void addSegment(long id, long fileBytes) {
        require(id > 0 && fileBytes > 0, "segment %d of %d bytes cannot be added", id, fileBytes);
        require(
                segments.putIfAbsent(id, fileBytes) == null,
                "segment %d cannot be added: it already exists",
                id);
        if (!SegmentId.isOfLog(id)) {
            numberSeen(SegmentId.number(id));
        }
    }

    private void moveLog(LogAnchor anchor) {
        require(
                anchor.number() >= log.number()
                        && anchor.firstSequence() >= log.firstSequence()
                        && anchor.basePosition() >= log.basePosition(),
                "the start of the log cannot move back to %s from %s",
                anchor,
                log);
        log = anchor;
    }

    private void numberSeen(long number) {
        nextNumber = Math.max(nextNumber, number + 1);
    }

    Version build() {
        List<Run> built =
                runs.values().stream().map(RunBuilder::build).sorted(Run.NEWEST_FIRST).toList();
        checkNumbers(built);
        checkTargets(built);
        return new Version(log, nextNumber, built, segments(built), branch);
    }

    /** Returns the segments that tables point to. The others are dropped from the version. */
    private List<SegmentMeta> segments(List<Run> built) {
        ReferenceTally tally = new ReferenceTally();
        for (Run run : built) {
            for (TableMeta table : run.tables()) {
                tally.add(table.properties().references());
                tally.subtract(table.cutReferences());
            }
        }
        tally.forEachSegment(id ->
                require(
                        tally.countOf(id) == 0 || segments.containsKey(id),
                        "tables point to segment %d, which is not in the version",
                        id));
        List<SegmentMeta> live = new ArrayList<>();
        segments.forEach((id, fileBytes) -> {
            long count = tally.countOf(id);
            if (count > 0) {
                live.add(segment(id, fileBytes, count, tally.bytesOf(id)));
            }
        });
        return live;
    }

    private SegmentMeta segment(long id, long fileBytes, long liveCount, long liveBytes) {
        require(
                liveBytes <= fileBytes,
                "tables point to %d bytes of segment %d, which has %d",
                liveBytes,
                id,
                fileBytes);
        require(
                !SegmentId.isOfLog(id) || SegmentId.number(id) < log.number(),
                "tables point to segment %d, which is still part of the log",
                id);
        return new SegmentMeta(id, fileBytes, liveCount, liveBytes);
    }

    private void checkNumbers(List<Run> built) {
        Map<Long, Long> found = new LinkedHashMap<>();
        for (Run run : added.isEmpty() ? List.<Run>of() : built) {
            for (TableMeta table : run.tables()) {
                if (added.contains(table.number())) {
                    Long other = found.put(table.number(), run.id());
                    require(
                            other == null,
                            "table %d cannot be in run %d and in run %d",
                            table.number(),
                            other,
                            run.id());
                }
            }
        }
    }

    private static void checkTargets(List<Run> built) {
        List<Long> ids = built.stream().map(Run::id).toList();
        for (int i = 0; i < built.size(); i++) {
            Run source = built.get(i);
            if (source.into() == 0) {
                continue;
            }
            int target = ids.indexOf(source.into());
            require(
                    target > i,
                    "run %d cannot be compacted into run %d, which is not below it",
                    source.id(),
                    source.into());
            for (Run between : built.subList(i + 1, target)) {
                require(
                        between.into() == source.into(),
                        "run %d cannot be compacted into run %d: run %d is between them",
                        source.id(),
                        source.into(),
                        between.id());
            }
        }
    }

    private RunBuilder run(long id) {
        RunBuilder run = runs.get(id);
        if (run == null) {
            throw misfit("there is no run %d", id);
        }
        return run;
    }

    // The engine does not depend on the library that defines the FormatMethod annotation.
    @SuppressWarnings("AnnotateFormatMethod")
    private static void require(boolean fits, String format, Object... values) {
        if (!fits) {
            throw misfit(format, values);
        }
    }

    @SuppressWarnings(
            "AnnotateFormatMethod") // the engine does not depend on Error Prone's annotations
    private static IllegalStateException misfit(String format, Object... values) {
        return new IllegalStateException(
                "invalid version edit: " + String.format(Locale.ROOT, format, values));
    }

    /** A mutable run. If it is not modified, {@link #build} returns the original instance. */
    private static final class RunBuilder {

        final long id;
        final int level;
        private final Run before;
        private final Map<Long, TableMeta> tables = new LinkedHashMap<>();
        private boolean touched;
        long into;

        RunBuilder(Run before) {
            this.before = before;
            this.id = before.id();
            this.level = before.level();
            this.into = before.into();
        }

        int size() {
            return touched ? tables.size() : before.tables().size();
        }

        /** Returns the tables by number. The caller may modify the map. */
        Map<Long, TableMeta> tables() {
            if (!touched) {
                touched = true;
                before.tables().forEach(table -> tables.put(table.number(), table));
            }
            return tables;
        }

        Run build() {
            if (!touched) {
                return into == before.into() ? before : new Run(id, level, into, before.tables());
            }
            List<TableMeta> sorted = tables.values().stream().sorted(BY_KEYS).toList();
            for (int i = 1; i < sorted.size(); i++) {
                TableMeta left = sorted.get(i - 1);
                TableMeta right = sorted.get(i);
                // The bounds may be equal: the left table may end with a range tombstone, whose end
                // is exclusive.
                require(
                        left.last().compareTo(right.first()) <= 0,
                        "tables %d and %d of run %d overlap: one ends at %s, one begins at %s",
                        left.number(),
                        right.number(),
                        id,
                        left.last(),
                        right.first());
            }
            return new Run(id, level, into, sorted);
        }
    }
}
