package dev.logkv.engine.store.background;

import dev.logkv.LogKVException;
import dev.logkv.Stats;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.format.TableFiles;
import dev.logkv.engine.tree.compaction.CorruptSegment;
import dev.logkv.engine.tree.compaction.Quarantine;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The tables and value segments of a store that are known to be corrupt. This state is not
 * persisted: after a restart, the {@link Quarantine} identifies the tables to examine. Thread-safe.
 */
public final class CorruptFiles {

    /** Reported corruption that has not been examined yet, by file name. */
    private final Map<String, LogKVException.Corruption> suspects = new ConcurrentHashMap<>();

    /** The offsets that were reported, by file name, so that each causes one examination. */
    private final Map<String, Set<Long>> reported = new ConcurrentHashMap<>();

    // Guarded by this.
    private final Set<Long> examined = new HashSet<>();
    private final Map<Long, CorruptTable> tables = new HashMap<>();
    private final Map<Long, CorruptSegment> segments = new HashMap<>();

    /** The corrupt files of one version, by table number and segment id. */
    record Known(Map<Long, CorruptTable> tables, Map<Long, CorruptSegment> segments) {

        static final Known NONE = new Known(Map.of(), Map.of());

        boolean isEmpty() {
            return tables.isEmpty() && segments.isEmpty();
        }
    }

    /**
     * The report on one corrupt file.
     *
     * @param isDeleted whether the file has lost key ranges and unflushed range tombstones cover
     *     all of them
     */
    record Finding(Stats.CorruptFile file, boolean isDeleted) {}

    CorruptFiles() {}

    /** Records corruption that was encountered; returns whether it is new. Does not block. */
    boolean suspect(LogKVException.Corruption cause) {
        boolean isNew =
                reported.computeIfAbsent(cause.file(), ignored -> ConcurrentHashMap.newKeySet())
                        .add(cause.offset());
        if (isNew) {
            suspects.put(cause.file(), cause);
        }
        return isNew;
    }

    /** Records corruption, to be examined even if it was reported before. */
    void suspectAgain(LogKVException.Corruption cause) {
        suspect(cause);
        suspects.put(cause.file(), cause);
    }

    /**
     * Examines the files of a version that were reported as corrupt, and returns all of its files
     * that are known to be corrupt.
     */
    synchronized Known examine(Version version, LongFunction<Table> open) {
        if (isClean(version)) {
            return Known.NONE;
        }
        Known known = new Known(new HashMap<>(), new HashMap<>());
        List<Run> quarantined = Quarantine.runs(version);
        for (Run run : version.runs()) {
            boolean isIsolated = run.tables().size() == 1 && quarantined.contains(run);
            for (TableMeta meta : run.tables()) {
                Table table = open.apply(meta.number());
                if (suspects.remove(table.name()) != null
                        || (isIsolated && !examined.contains(meta.number()))) {
                    tables.compute(meta.number(), (_, _) -> CorruptTable.examine(table));
                    examined.add(meta.number());
                }
                known.tables().computeIfAbsent(meta.number(), tables::get);
            }
        }
        for (SegmentMeta meta : version.segments()) {
            LogKVException.Corruption cause = suspects.remove(SegmentFiles.name(meta.id()));
            if (cause != null) {
                segments.putIfAbsent(meta.id(), new CorruptSegment(meta.id(), cause));
            }
            known.segments().computeIfAbsent(meta.id(), segments::get);
        }
        return known;
    }

    private synchronized boolean isClean(Version version) {
        return suspects.isEmpty()
                && tables.isEmpty()
                && segments.isEmpty()
                && Quarantine.runs(version).isEmpty();
    }

    /** Forgets the files that are no longer part of the store. */
    synchronized void retain(TableSet listed) {
        examined.removeIf(number -> !listed.lists(number));
        tables.keySet().retainAll(examined);
        segments.keySet().removeIf(id -> !listed.listsSegment(id));
        for (String name : List.copyOf(reported.keySet())) {
            if (!lists(listed, name)) {
                reported.remove(name);
                suspects.remove(name);
            }
        }
    }

    private static boolean lists(TableSet listed, String name) {
        return TableFiles.number(name).stream().anyMatch(listed::lists)
                || listed.version().segments().stream()
                        .anyMatch(segment -> SegmentFiles.name(segment.id()).equals(name));
    }

    /** Returns the corrupt files of a pinned view. */
    public List<Stats.CorruptFile> stats(View view) {
        return findings(view).stream().map(Finding::file).toList();
    }

    List<Finding> findings(View view) {
        Version version = view.version();
        if (isClean(version)) {
            return List.of();
        }
        LongFunction<Table> open = view.tables();
        Known known = examine(version, open);
        LostRanges lost = new LostRanges(version, open);
        List<Finding> findings = new ArrayList<>();
        for (Run run : version.runs()) {
            for (TableMeta meta : run.tables()) {
                CorruptTable table = known.tables().get(meta.number());
                if (table != null) {
                    findings.add(
                            finding(
                                    table.cause(),
                                    () -> lost.of(table, run, meta, Long.MAX_VALUE),
                                    lost,
                                    view));
                }
            }
        }
        for (CorruptSegment segment : known.segments().values()) {
            findings.add(finding(segment.cause(), () -> lost.of(segment), lost, view));
        }
        MappedReads.settle();
        return findings;
    }

    private static Finding finding(
            LogKVException.Corruption cause,
            Supplier<List<KeySpan>> spans,
            LostRanges lost,
            View view) {
        String problem = cause.problem();
        List<KeySpan> inTables = List.of();
        try {
            inTables = spans.get();
        } catch (LogKVException.Corruption ignored) {
            problem += "; the bucket catalog is corrupt, so close the store and repair it";
        }
        List<Stats.CorruptRange> ranges =
                inTables.stream()
                        .flatMap(span -> span.without(deletionsInLog(view, span)).stream())
                        .map(span -> lost.catalog().rangeOf(span))
                        .toList();
        return new Finding(
                new Stats.CorruptFile(cause.file(), cause.offset(), problem, ranges),
                ranges.isEmpty() && !inTables.isEmpty());
    }

    private static List<RangeDeletion> deletionsInLog(View view, KeySpan span) {
        return Stream.of(view.memtables())
                .flatMap(memtable ->
                        memtable.rangeDeletions().within(span.from(), span.to()).stream())
                .toList();
    }
}
