package dev.logkv.engine.tree;

import dev.logkv.engine.compaction.ManualCompaction;
import dev.logkv.engine.compaction.Outcome;
import dev.logkv.engine.compaction.Plan;
import dev.logkv.engine.compaction.Recompression;
import dev.logkv.engine.table.TableSettings;
import dev.logkv.engine.tree.CompactionRequests.Request;
import dev.logkv.engine.version.Version;
import java.io.IOException;

/** The state of the manual compaction in progress. Confined to the compaction task. */
final class ManualRun {

    final Request request;

    /** Verifies the files that a full compaction does not rewrite; empty for a range. */
    final Scrub scrub;

    private final CompactionContext context;
    private ManualCompaction backlog;

    // The work that was done and left at the last report.
    private long doneBytes;
    private long tableBytes;
    private long valueBytes;

    /** Starts on the current version, which contains all that was flushed before the request. */
    ManualRun(CompactionContext context, Request request) throws IOException {
        this.context = context;
        this.request = request;
        this.scrub = new Scrub(context.tables());
        this.backlog = backlogOf(context, request);
        if (isFull()) {
            scrub.begin(context.tables().version());
        }
    }

    private static ManualCompaction backlogOf(CompactionContext context, Request request)
            throws IOException {
        Version version = context.tables().version();
        if (request.span != null) {
            return ManualCompaction.of(version, request.span);
        }
        TableSettings settings = context.diskBudget().tools().settings();
        return ManualCompaction.of(version)
                .with(Recompression.of(version, context.tables(), settings));
    }

    boolean isFull() {
        return request.span == null;
    }

    ManualCompaction backlog() {
        return backlog;
    }

    /** Starts over, because the quarantine has rearranged the runs. */
    void restart() throws IOException {
        backlog = backlogOf(context, request);
    }

    /** Notes an installed step that was planned for the given version. */
    void executed(Plan plan, Version before, Outcome outcome) {
        backlog = backlog.after(plan, before, outcome);
    }

    void reportProgress(Version version) {
        long tables = backlog.remainingTableBytes(version);
        long values = backlog.remainingValueBytes(version);
        doneBytes += Math.max(0, tableBytes - tables) + Math.max(0, valueBytes - values);
        tableBytes = tables;
        valueBytes = values;
        request.report(doneBytes, doneBytes + tables + values);
    }
}
