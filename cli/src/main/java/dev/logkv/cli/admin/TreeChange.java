package dev.logkv.cli.admin;

import dev.logkv.Stats;
import dev.logkv.Stats.LevelStats;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The levels of a store before and after a flush or compaction.
 *
 * @param nanos the duration of the operation
 */
record TreeChange(Stats before, Stats after, long nanos) {

    /**
     * Returns a before-and-after table, followed by a summary line.
     *
     * @param done the verb of the summary, such as "flushed"
     */
    List<String> lines(String done, Style style) {
        var lines = new ArrayList<String>(table().render(style));
        lines.add(
                "%s in %s: %s"
                        .formatted(
                                done,
                                Humanize.time(nanos),
                                writtenBytes() == 0
                                        ? "there was nothing to write"
                                        : Humanize.bytes(writtenBytes()) + " of tables written"));
        return lines;
    }

    private Table table() {
        var table =
                Table.aligningLeft(1)
                        .header("", "before", "runs", "tables", "after", "runs", "tables")
                        .row(
                                "log",
                                Humanize.bytes(before.logBytes()),
                                "",
                                "",
                                Humanize.bytes(after.logBytes()));
        var levels = new TreeSet<Integer>();
        Stream.of(before, after)
                .flatMap(stats -> stats.tree().levels().stream())
                .forEach(level -> levels.add(level.level()));
        for (int level : levels) {
            Optional<LevelStats> then = level(before, level);
            Optional<LevelStats> now = level(after, level);
            table.row(
                    then.or(() -> now).map(TreeDrawing::name).orElseThrow(),
                    then.map(LevelStats::bytes).map(Humanize::bytes).orElse("-"),
                    then.map(LevelStats::runs).map(Humanize::count).orElse(""),
                    then.map(LevelStats::tables).map(Humanize::count).orElse(""),
                    now.map(LevelStats::bytes).map(Humanize::bytes).orElse("-"),
                    now.map(LevelStats::runs).map(Humanize::count).orElse(""),
                    now.map(LevelStats::tables).map(Humanize::count).orElse(""));
        }
        return table.row(
                "on disk",
                Humanize.bytes(neededBytes(before)),
                "",
                "",
                Humanize.bytes(neededBytes(after)));
    }

    /** Returns the bytes on disk without the files that are about to be deleted. */
    private static long neededBytes(Stats stats) {
        return stats.diskBytes() - stats.tree().releasableBytes();
    }

    private static Optional<LevelStats> level(Stats stats, int number) {
        return stats.tree().levels().stream().filter(level -> level.level() == number).findFirst();
    }

    private long writtenBytes() {
        return after.tree().flushedBytes()
                - before.tree().flushedBytes()
                + after.tree().mergeWrittenBytes()
                - before.tree().mergeWrittenBytes();
    }
}
