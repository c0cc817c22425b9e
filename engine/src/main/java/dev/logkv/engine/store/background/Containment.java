package dev.logkv.engine.store.background;

import dev.logkv.Event;
import dev.logkv.LogKVException;
import dev.logkv.Stats;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.View;
import dev.logkv.engine.table.CorruptTable;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.compaction.Quarantine;
import dev.logkv.engine.tree.compaction.StepContext;
import dev.logkv.engine.tree.compaction.TableRewriter;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The compaction steps that deal with corrupt files. A corrupt table stays in {@link Quarantine}
 * until no reader can reach its lost key ranges; then its intact entries replace it. A corrupt
 * value segment has its intact values relocated, and is deleted once no table points to its corrupt
 * values. Confined to the compaction task.
 */
final class Containment {

    private final CompactionContext context;
    private final CorruptFiles files;
    private final Set<String> announced = new HashSet<>();

    /**
     * The quarantined tables that {@link #trim} has yet to check for dead entries in its current
     * pass over them.
     */
    private final Set<Long> untrimmed = new HashSet<>();

    /**
     * The number of the oldest unflushed log segment when the current pass began. Once a flush
     * changes that number, a new pass is due.
     */
    private long passLog;

    private long passRequest;

    /** Whether the pass in progress began while writers lacked disk space. */
    private boolean isPassForSpace;

    private CorruptFiles.Known known = CorruptFiles.Known.NONE;

    Containment(CompactionContext context) {
        this.context = context;
        this.files = context.tables().corruptFiles();
    }

    /**
     * Examines the files reported as corrupt since the last step, and returns the corrupt files of
     * a version.
     */
    CorruptFiles.Known update(Version version) {
        files.retain(context.tables());
        known = files.examine(version, context.tables()::table);
        return known;
    }

    /**
     * Records the corruption that a step encountered; returns whether the next step can avoid it.
     */
    boolean contain(LogKVException.Corruption cause) {
        CorruptFiles.Known before = known;
        files.suspectAgain(cause);
        update(context.tables().version());
        return !before.segments().keySet().containsAll(known.segments().keySet())
                || known.tables().entrySet().stream()
                        .anyMatch(table ->
                                !table.getValue().hasSameLoss(before.tables().get(table.getKey())));
    }

    /**
     * Fires one event for each corrupt file; returns whether a flush would allow one of them to be
     * removed.
     */
    boolean announce() {
        if (known.isEmpty()) {
            return false;
        }
        try (Pin pin = context.state().pin()) {
            View view = pin.view();
            List<CorruptFiles.Finding> findings = files.findings(view);
            findings.forEach(finding -> announce(finding.file()));
            return !view.hasSealed() && findings.stream().anyMatch(CorruptFiles.Finding::isDeleted);
        }
    }

    private void announce(Stats.CorruptFile file) {
        if (announced.add(file.file())) {
            String problem =
                    file.problem()
                            + "; the store stays writable. To clear it, delete the key ranges that 'logkv stats' (Stats.corruptFiles) lists for this file, if any";
            context.health()
                    .report(
                            new Event.TaskFailed(
                                    "compaction",
                                    1,
                                    0,
                                    new LogKVException.Corruption(
                                            file.file(), file.offset(), problem)));
        }
    }

    /**
     * Returns the version that the compaction picker should see. It omits the value segments that
     * normal compaction cannot empty, because they are corrupt or a quarantined table points to
     * them.
     */
    Version forPicker(Version version) {
        if (known.isEmpty()) {
            return version;
        }
        Set<Long> pinned = new HashSet<>(known.segments().keySet());
        quarantined(version)
                .flatMap(table -> table.references().stream())
                .forEach(reference -> pinned.add(reference.segment()));
        return new Version(
                version.log(),
                version.nextNumber(),
                version.runs(),
                version.segments().stream()
                        .filter(segment -> !pinned.contains(segment.id()))
                        .toList(),
                version.branch());
    }

    boolean hasCorruptFiles() {
        return !known.isEmpty();
    }

    /**
     * Returns whether there is a corrupt file, or a quarantine level that has yet to be dissolved.
     */
    boolean isNeeded(Version version) {
        return !known.isEmpty() || Quarantine.bottomLevel(version) != Version.BOTTOM;
    }

    /**
     * Runs a containment step that takes priority over the picker's; returns null if none is
     * needed.
     */
    @Nullable Outcome isolate(StepContext step) throws IOException {
        Version version = step.version();
        LostRanges lost = new LostRanges(version, context.tables()::table);
        for (Run run : version.runs()) {
            for (TableMeta meta : run.tables()) {
                Outcome outcome = clear(step, lost, run, meta);
                if (outcome != null) {
                    return outcome;
                }
            }
        }
        return Quarantine.arrange(version, known.tables().keySet(), step.tools());
    }

    private @Nullable Outcome clear(StepContext step, LostRanges lost, Run run, TableMeta meta)
            throws IOException {
        TableRewriter rewriter = new TableRewriter(step, run, meta);
        CorruptTable corrupt = known.tables().get(meta.number());
        if (corrupt == null) {
            return rewriter.releasesCorruptSegment() ? rewriter.rewrite() : null;
        }
        known.segments()
                .values()
                .forEach(segment -> segment.verifyValuesOf(meta, corrupt, step.files()));
        try {
            if (!lost.of(corrupt, run, meta, step.snapshots()[0]).isEmpty()) {
                return null;
            }
        } catch (LogKVException.Corruption inCatalog) {
            files.suspect(inCatalog);
            return null;
        }
        return rewriter.salvage(corrupt);
    }

    /**
     * Rewrites an intact quarantined table to reclaim what newer runs have overwritten or deleted;
     * returns null if there is none left to rewrite.
     *
     * @param request the number of a manual compaction request, which reclaims everything, or 0 to
     *     rewrite only tables with enough garbage
     */
    @Nullable Outcome trim(StepContext step, long request) throws IOException {
        Version version = step.version();
        boolean isSpaceWanted = context.spaceWait().wantedBytes() > 0;
        boolean isDue = version.log().number() != passLog || (isSpaceWanted && !isPassForSpace);
        if (request > passRequest || (request == 0 && isDue)) {
            isPassForSpace = isSpaceWanted;
            passRequest = Math.max(passRequest, request);
            passLog = version.log().number();
            untrimmed.clear();
            quarantined(version).forEach(table -> untrimmed.add(table.number()));
        }
        for (Run run : Quarantine.runs(version)) {
            for (TableMeta meta : run.tables()) {
                if (untrimmed.remove(meta.number()) && !known.tables().containsKey(meta.number())) {
                    TableRewriter rewriter = new TableRewriter(step, run, meta);
                    boolean pays =
                            request > 0
                                    ? rewriter.hasDeadEntry()
                                    : rewriter.isWasteful(isSpaceWanted);
                    Outcome outcome = pays ? rewriter.rewrite() : null;
                    if (outcome != null) {
                        return outcome;
                    }
                }
            }
        }
        isPassForSpace = false;
        return null;
    }

    private static Stream<TableMeta> quarantined(Version version) {
        return Quarantine.runs(version).stream().flatMap(run -> run.tables().stream());
    }
}
