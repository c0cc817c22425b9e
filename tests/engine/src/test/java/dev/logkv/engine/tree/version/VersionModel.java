package dev.logkv.engine.tree.version;

import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.entry.ValueReference;
import dev.logkv.engine.log.LogAnchor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A naive reference implementation of {@code Version.apply}, which checks the invariants by
 * comparing all pairs of tables and of runs.
 */
final class VersionModel {

    private record Row(long run, TableMeta table) {}

    private record RunState(int level, long into) {}

    private final TreeMap<Long, RunState> states = new TreeMap<>();
    private final List<Row> rows = new ArrayList<>();
    private final Map<Long, Long> files = new TreeMap<>();
    private LogAnchor log;
    private long nextNumber;
    private UUID branch;

    private VersionModel(Version version) {
        log = version.log();
        nextNumber = version.nextNumber();
        branch = version.branch();
        for (Run run : version.runs()) {
            states.put(run.id(), new RunState(run.level(), run.into()));
            run.tables().forEach(table -> rows.add(new Row(run.id(), table)));
        }
        version.segments().forEach(segment -> files.put(segment.id(), segment.fileBytes()));
    }

    /** Returns the version after an edit, or null if the edit is invalid. */
    static @Nullable Version apply(Version version, Edit edit) {
        VersionModel model = new VersionModel(version);
        for (VersionChange change : edit.changes()) {
            if (!model.apply(change)) {
                return null;
            }
        }
        List<SegmentMeta> segments = model.segments();
        return model.fits() && segments != null ? model.version(segments) : null;
    }

    private boolean apply(VersionChange change) {
        return switch (change) {
            case VersionChange.AddRun(long id, int level) -> {
                boolean fits = id > 0 && level >= 0 && level <= 7 && !states.containsKey(id);
                for (Long other : states.keySet()) {
                    if (level(other) == level) {
                        fits &= level != 7 && other < id;
                    }
                }
                states.put(id, new RunState(level, 0));
                nextNumber = Math.max(nextNumber, id + 1);
                yield fits;
            }
            case VersionChange.RemoveRun(long id) ->
                    rows.stream().noneMatch(row -> row.run == id) && states.remove(id) != null;
            case VersionChange.MergeInto(long id, long into) ->
                    states.computeIfPresent(id, (ignored, state) -> new RunState(state.level, into))
                            != null;
            case VersionChange.AddTable(long id, TableMeta table) -> {
                boolean fits = states.containsKey(id) && find(id, table.number()) == null;
                rows.add(new Row(id, table));
                fits &= pointsTruly(table);
                nextNumber = Math.max(nextNumber, table.number() + 1);
                yield fits;
            }
            case VersionChange.RemoveTable(long id, long number) -> {
                Row row = find(id, number);
                yield row != null && rows.remove(row);
            }
            case VersionChange.CutTable cut -> cut(find(cut.run(), cut.number()), cut);
            case VersionChange.AddSegment(long id, long fileBytes) -> {
                boolean fits = id > 0 && fileBytes > 0 && !files.containsKey(id);
                files.put(id, fileBytes);
                if (!SegmentId.isOfLog(id)) {
                    nextNumber = Math.max(nextNumber, SegmentId.number(id) + 1);
                }
                yield fits;
            }
            case VersionChange.MoveLog(LogAnchor anchor) -> {
                boolean fits = anchor.number() >= log.number();
                log = anchor;
                yield fits;
            }
            case VersionChange.Branch(UUID id) -> {
                branch = id;
                yield true;
            }
        };
    }

    private boolean cut(@Nullable Row row, VersionChange.CutTable cut) {
        if (row == null) {
            return false;
        }
        TableMeta table = row.table;
        rows.remove(row);
        TableMeta left = table.cut(cut.from(), cut.cutEntries(), cut.cutReferences());
        rows.add(new Row(row.run, left));
        return table.first().compareTo(cut.from()) < 0
                && cut.from().compareTo(table.last()) <= 0
                && table.cutEntries() <= cut.cutEntries()
                && cut.cutEntries() <= table.properties().entries()
                && pointsTruly(left);
    }

    /** Returns whether the cut removes only existing pointers and leaves at most one per entry. */
    private static boolean pointsTruly(TableMeta table) {
        long count = 0;
        for (ValueReference cut : table.cutReferences()) {
            ValueReference whole =
                    table.properties().references().stream()
                            .filter(one -> one.segment() == cut.segment())
                            .findFirst()
                            .orElse(new ValueReference(cut.segment(), 0, 0));
            if (cut.count() > whole.count() || cut.bytes() > whole.bytes()) {
                return false;
            }
            count -= cut.count();
        }
        for (ValueReference reference : table.properties().references()) {
            count += reference.count();
        }
        return count <= table.entries();
    }

    /** Returns the value segments that tables point to, or null if a reference is invalid. */
    private @Nullable List<SegmentMeta> segments() {
        List<SegmentMeta> segments = new ArrayList<>();
        Set<Long> pointedTo = new TreeSet<>();
        for (Row row : rows) {
            row.table.references().forEach(reference -> pointedTo.add(reference.segment()));
        }
        for (long id : pointedTo) {
            long count = 0;
            long bytes = 0;
            for (Row row : rows) {
                for (ValueReference reference : row.table.references()) {
                    if (reference.segment() == id) {
                        count += reference.count();
                        bytes += reference.bytes();
                    }
                }
            }
            Long fileBytes = files.get(id);
            if (fileBytes == null || bytes > fileBytes || (id < 1L << 62 && id >= log.number())) {
                return null;
            }
            segments.add(new SegmentMeta(id, fileBytes, count, bytes));
        }
        return segments;
    }

    private @Nullable Row find(long run, long number) {
        AtomicReference<@Nullable Row> found = new AtomicReference<>();
        rows.stream()
                .filter(row -> row.run == run && row.table.number() == number)
                .forEach(found::set);
        return found.get();
    }

    private int level(long run) {
        RunState state = states.get(run);
        return state == null ? -1 : state.level;
    }

    private boolean fits() {
        for (int i = 0; i < rows.size(); i++) {
            for (int j = 0; j < i; j++) {
                Row left = rows.get(i);
                Row right = rows.get(j);
                boolean apart =
                        left.table.last().compareTo(right.table.first()) <= 0
                                || right.table.last().compareTo(left.table.first()) <= 0;
                if (left.table.number() == right.table.number()
                        || (left.run == right.run && !apart)) {
                    return false;
                }
            }
        }
        for (long source : states.keySet()) {
            long into = into(source);
            if (into != 0 && (!states.containsKey(into) || !isNewer(source, into))) {
                return false;
            }
            for (long between : states.keySet()) {
                if (into != 0
                        && isNewer(source, between)
                        && isNewer(between, into)
                        && into(between) != into) {
                    return false;
                }
            }
        }
        return true;
    }

    private long into(long run) {
        RunState state = states.get(run);
        return state == null ? 0 : state.into;
    }

    private boolean isNewer(long left, long right) {
        return level(left) < level(right) || (level(left) == level(right) && left > right);
    }

    private Version version(List<SegmentMeta> segments) {
        List<Run> runs = new ArrayList<>();
        states.forEach((id, state) ->
                runs.add(
                        new Run(
                                id,
                                state.level,
                                state.into,
                                rows.stream()
                                        .filter(row -> row.run == id)
                                        .map(Row::table)
                                        .sorted(
                                                Comparator.comparing(TableMeta::first)
                                                        .thenComparing(TableMeta::last))
                                        .toList())));
        runs.sort((left, right) -> isNewer(left.id(), right.id()) ? -1 : 1);
        return new Version(log, nextNumber, runs, segments, branch);
    }
}
