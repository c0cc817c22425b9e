package dev.logkv.engine.store.background;

import dev.logkv.LogKVException;
import dev.logkv.engine.store.background.CompactionRequests.Request;
import dev.logkv.engine.table.write.TableSettings;
import dev.logkv.engine.tree.compaction.ManualCompaction;
import dev.logkv.engine.tree.compaction.Outcome;
import dev.logkv.engine.tree.compaction.Plan;
import dev.logkv.engine.tree.compaction.Recompression;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.Version;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The state of the manual compaction in progress. Confined to the compaction task. */
final class ManualRun {

    final Request request;

    /** Verifies the files that a full compaction does not rewrite; empty for a range. */
    private final Scrub scrub;

    /** The error for the last file that the scrub could not read. */
    private LogKVException.@Nullable Io failure;

    private final CompactionContext context;
    private ManualCompaction backlog;

    // As of the last progress report: the bytes done, and the table and value bytes remaining.
    private long doneBytes;
    private long tableBytes;
    private long valueBytes;

    /**
     * The bytes of values that are only verified, not rewritten. Tables that are only verified are
     * counted in {@link #tableBytes}.
     */
    private long keptValueBytes;

    private long scrubbedBytes;

    /** Starts on the current version, which contains all that was flushed before the request. */
    ManualRun(CompactionContext context, Request request) throws IOException {
        this.context = context;
        this.request = request;
        this.scrub = new Scrub(context, unreadable -> failure = unreadable);
        this.backlog = backlogOf(context, request);
        if (isFull()) {
            scrub.begin(0);
            Version version = context.tables().version();
            long values = version.segments().stream().mapToLong(SegmentMeta::liveBytes).sum();
            keptValueBytes = values - backlog.remainingValueBytes(version);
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

    /** Verifies some of the files that are left; returns false if there were none. */
    boolean scrubMore(long bytes) {
        long read = scrub.verify(bytes);
        scrubbedBytes += read;
        return read > 0 || !scrub.isDone();
    }

    LogKVException.@Nullable Io failure() {
        return failure;
    }

    /**
     * Recomputes the remaining work, after the isolation of a corrupt table has rearranged the
     * sorted runs.
     */
    void restart() throws IOException {
        backlog = backlogOf(context, request);
    }

    /**
     * Updates the remaining work after a step was installed. The step was planned for the version
     * {@code before}.
     */
    void executed(Plan plan, Version before, Outcome outcome) {
        backlog = backlog.after(plan, before, outcome);
    }

    void reportProgress(Version version) {
        long tables = backlog.remainingTableBytes(version);
        long values = backlog.remainingValueBytes(version);
        doneBytes += Math.max(0, tableBytes - tables) + Math.max(0, valueBytes - values);
        tableBytes = tables;
        valueBytes = values;
        long left = tables + values + keptValueBytes;
        request.report(doneBytes + Math.min(scrubbedBytes, left), doneBytes + left);
    }
}
