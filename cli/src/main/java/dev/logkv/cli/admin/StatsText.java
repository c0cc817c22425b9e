package dev.logkv.cli.admin;

import dev.logkv.Compression;
import dev.logkv.Stats;
import dev.logkv.Stats.LevelStats;
import dev.logkv.Stats.TreeStats;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import dev.logkv.cli.option.CompressionArgument;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Formats the human-readable output of {@code stats}. */
final class StatsText {

    private static final String NONE = "none";
    private static final String OTHER_FILES = ": the manifest, and spare or retained files";

    private StatsText() {}

    /**
     * Returns the metrics as lines of text.
     *
     * @param isReadOnly whether to omit background activity, which only the writer knows
     */
    static List<String> lines(
            Stats stats,
            Compression compression,
            List<String> buckets,
            boolean isReadOnly,
            Style style) {
        var lines = new ArrayList<String>();
        add(lines, style, "Store", overview(stats, compression, buckets).render(style));
        lines.add("");
        add(lines, style, "Tree, newest data first", new TreeDrawing(stats).lines(style));
        if (!isReadOnly) {
            lines.add("");
            add(lines, style, "Since the store was opened", work(stats.tree()).render(style));
        }
        lines.add("");
        add(lines, style, "Log", segments(stats).render(style));
        if (!isReadOnly) {
            lines.add("");
            add(lines, style, "Background tasks", tasks(stats).render(style));
        }
        if (!stats.corruptFiles().isEmpty()) {
            lines.add("");
            lines.add(style.bad("Corrupt files"));
            lines.addAll(CorruptFilesText.lines(stats.corruptFiles()));
        }
        stats.readOnlyReason()
                .ifPresent(reason -> lines.add(style.bad("The store is read-only: " + reason)));
        return lines;
    }

    private static void add(List<String> lines, Style style, String title, List<String> content) {
        lines.add(style.bold(title));
        lines.addAll(content);
    }

    private static String names(List<String> buckets) {
        return buckets.stream()
                .map(name -> KeyText.show(name.getBytes(StandardCharsets.UTF_8), false))
                .collect(Collectors.joining(", "));
    }

    private static Table overview(Stats stats, Compression compression, List<String> buckets) {
        TreeStats tree = stats.tree();
        long inTables = tree.levels().stream().mapToLong(LevelStats::entries).sum();
        long logBytes =
                stats.segments().stream().mapToLong(Stats.SegmentStats::capacityBytes).sum();
        long otherBytes = stats.diskBytes() - logBytes - tree.bytes() - tree.valueBytes();
        var table =
                Table.aligningLeft(2)
                        .row("buckets", buckets.isEmpty() ? NONE : names(buckets))
                        .row("sequence", Humanize.count(stats.sequence()))
                        .row(
                                "operations",
                                "%s in the log, %s in tables"
                                        .formatted(
                                                Humanize.count(stats.entries()),
                                                Humanize.count(inTables)))
                        .row(
                                "on disk",
                                "%s: log %s, tables %s%s"
                                        .formatted(
                                                Humanize.bytes(stats.diskBytes()),
                                                Humanize.bytes(logBytes),
                                                Humanize.bytes(tree.bytes()),
                                                values(tree)))
                        .row("other files", Humanize.bytes(otherBytes) + OTHER_FILES)
                        .row("reclaimable", Humanize.bytes(stats.reclaimableBytes()));
        if (!tree.levels().isEmpty()) {
            table.row("compression", compression(compression, tree));
        }
        if (tree.releasableBytes() > 0) {
            table.row(
                    "obsolete files",
                    Humanize.bytes(tree.releasableBytes())
                            + ", kept for cursors, feeds or backups");
        }
        table.row("free disk space", free(stats.freeBytes()))
                .row("not yet synced", Humanize.bytes(stats.unsyncedBytes()));
        open(table, "snapshots", stats.snapshots(), stats.oldestSnapshotAgeMillis());
        open(table, "cursors", stats.cursors(), stats.oldestCursorAgeMillis());
        return table;
    }

    private static String compression(Compression compression, TreeStats tree) {
        return String.format(
                Locale.ROOT,
                "%s, ratio %.2f: the tables hold %s of entries",
                CompressionArgument.name(compression),
                tree.compressionRatio(),
                Humanize.bytes(tree.uncompressedBytes()));
    }

    private static String free(long bytes) {
        return bytes == Long.MAX_VALUE ? "no limit" : Humanize.bytes(bytes);
    }

    private static String values(TreeStats tree) {
        return tree.valueSegments().isEmpty()
                ? ""
                : ", values " + Humanize.bytes(tree.valueBytes());
    }

    private static void open(Table table, String what, int count, long oldestAgeMillis) {
        if (count > 0) {
            table.row(
                    what,
                    "%s, the oldest open for %s"
                            .formatted(
                                    count,
                                    Humanize.clock(
                                            TimeUnit.MILLISECONDS.toSeconds(oldestAgeMillis))));
        }
    }

    private static Table work(TreeStats tree) {
        return Table.aligningLeft(2)
                .row("appended to the log", Humanize.bytes(tree.appendedBytes()))
                .row("flushed to tables", written(tree.flushedBytes(), tree.flushes(), "memtable"))
                .row("compacted", written(tree.mergeWrittenBytes(), tree.mergeSteps(), "step"))
                .row("write amplification", amplification(tree))
                .row("compaction debt", debt(tree.debt()))
                .row(
                        "throttling",
                        tree.pausedMicros() == 0
                                ? NONE
                                : "%s in total".formatted(time(tree.pausedMicros())))
                .row(
                        "write stalls",
                        tree.stoppedMicros() == 0
                                ? NONE
                                : "%s in total, %s at most"
                                        .formatted(
                                                time(tree.stoppedMicros()),
                                                time(tree.stopMicrosMax())));
    }

    private static String written(long bytes, long times, String unit) {
        return times == 0
                ? NONE
                : "%s, %s %s"
                        .formatted(
                                Humanize.bytes(bytes),
                                Humanize.count(times),
                                times == 1 ? unit : unit + "s");
    }

    private static String amplification(TreeStats tree) {
        return tree.appendedBytes() == 0
                ? "nothing was written yet"
                : String.format(
                        Locale.ROOT,
                        "%.1f bytes written for each byte appended to the log",
                        tree.writeAmplification());
    }

    private static String debt(double debt) {
        return debt == 0
                ? "none: flushes and compactions keep up"
                : String.format(
                        Locale.ROOT, "%.2f: background work is behind, writes are throttled", debt);
    }

    private static String time(long micros) {
        return Humanize.time(TimeUnit.MICROSECONDS.toNanos(micros));
    }

    private static Table segments(Stats stats) {
        var table =
                Table.aligningLeft(1).header("segment", "operations", "used", "capacity", "index");
        for (Stats.SegmentStats segment : stats.segments()) {
            table.row(
                    segment.file(),
                    Humanize.count(segment.entries()),
                    Humanize.bytes(segment.usedBytes()),
                    Humanize.bytes(segment.capacityBytes()),
                    Humanize.bytes(segment.indexBytes()));
        }
        return table;
    }

    private static Table tasks(Stats stats) {
        var table = Table.aligningLeft(2).header("task", "state", "runs", "failures");
        for (Stats.TaskStats task : stats.tasks()) {
            table.row(
                    task.name(),
                    task.state() + task.lastFailure().map(failure -> ": " + failure).orElse(""),
                    Humanize.count(task.runs()),
                    Humanize.count(task.failures()));
        }
        return table;
    }
}
