package dev.logkv.engine.compaction;

import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.version.Edit;
import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import dev.logkv.engine.version.Version;
import dev.logkv.engine.version.VersionChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes that a step makes to tables, and adds what follows for the runs. A run that
 * has no tables left is removed, unless something is still being merged into it.
 */
final class StepEdit {

    /** How many tables each run will have. */
    private final Map<Long, Integer> tableCounts = new LinkedHashMap<>();

    /** Which run each run will be merged into, or 0. */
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
     * Removes a table that was merged, or cuts off the part that was.
     *
     * <p>A table that was skipped is removed even if the step has ended within it. The range
     * deletion that hides it goes on after the end, and that part of it stays in its source. The
     * table could not be cut, because its operations before the end were not counted.
     *
     * @param end the first key that was not merged, or null if all were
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
