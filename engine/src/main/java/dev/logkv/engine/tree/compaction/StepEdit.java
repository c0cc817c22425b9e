package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.tree.version.Edit;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.engine.tree.version.VersionChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the version edit of a compaction step: collects the table changes and derives the run
 * changes from them. A run with no tables left is removed, unless it is still the target of a
 * compaction.
 */
final class StepEdit {

    /** The number of tables in each run after the edit, by run id. */
    private final Map<Long, Integer> tableCounts = new LinkedHashMap<>();

    /** The target of each run after the edit, or 0, by run id. */
    private final Map<Long, Long> targets = new HashMap<>();

    private final Version version;
    private final List<VersionChange.AddRun> newRuns = new ArrayList<>();
    private final List<VersionChange> segments = new ArrayList<>();
    private final List<VersionChange> tables = new ArrayList<>();

    StepEdit(Version version) {
        this.version = version;
        for (Run run : version.runs()) {
            tableCounts.put(run.id(), run.tables().size());
            targets.put(run.id(), run.into());
        }
    }

    void addRun(long id, int level) {
        newRuns.add(new VersionChange.AddRun(id, Math.min(level, Quarantine.bottomLevel(version))));
        tableCounts.put(id, 0);
        targets.put(id, 0L);
    }

    void mergeInto(long run, long target) {
        targets.put(run, target);
    }

    void add(long run, TableMeta table) {
        tables.add(new VersionChange.AddTable(run, table));
        tableCounts.merge(run, 1, Integer::sum);
    }

    void add(VersionChange.AddSegment segment) {
        segments.add(segment);
    }

    void remove(long run, long number) {
        tables.add(new VersionChange.RemoveTable(run, number));
        tableCounts.merge(run, -1, Integer::sum);
    }

    /**
     * Removes a fully consumed input table, or cuts off its consumed part.
     *
     * <p>A skipped table is removed even if the step ended within its key range. The range
     * tombstone that covers it extends past the end of the step, and that part stays in its source
     * table. The skipped table cannot be cut, because its operations before the end were not
     * counted.
     *
     * @param end the first key that was not compacted, or null if all were
     */
    void consume(TableInput input, @Nullable BucketKey end) {
        TableMeta meta = input.meta();
        if (input.isSkipped() || (input.isAtEnd() && !input.deletesAfter(end))) {
            remove(input.run(), meta.number());
        } else if (end == null || meta.last().compareTo(end) < 0) {
            // All its keys are before the end, so all should have been read.
            throw new IllegalStateException(
                    "table %s was not read to its end".formatted(meta.number()));
        } else if (meta.first().compareTo(end) < 0) {
            tables.add(
                    new VersionChange.CutTable(
                            input.run(),
                            meta.number(),
                            end,
                            meta.cutEntries() + input.taken(),
                            input.cutReferences()));
        }
    }

    Edit build() {
        var targeted =
                targets.entrySet().stream()
                        .filter(entry -> tableCounts.getOrDefault(entry.getKey(), 0) > 0)
                        .map(Map.Entry::getValue)
                        .collect(Collectors.toUnmodifiableSet());
        List<VersionChange> changes = new ArrayList<>();
        for (VersionChange.AddRun run : newRuns) {
            if (hasTables(run.id()) || targeted.contains(run.id())) {
                changes.add(run);
            }
        }
        for (Run run : version.runs()) {
            long target = targets.getOrDefault(run.id(), 0L);
            if (target != run.into() && hasTables(run.id())) {
                changes.add(new VersionChange.MergeInto(run.id(), target));
            }
        }
        changes.addAll(segments);
        changes.addAll(tables);
        for (Run run : version.runs()) {
            if (!hasTables(run.id()) && !targeted.contains(run.id())) {
                changes.add(new VersionChange.RemoveRun(run.id()));
            }
        }
        return new Edit(changes);
    }

    private boolean hasTables(long run) {
        return tableCounts.getOrDefault(run, 0) > 0;
    }
}
