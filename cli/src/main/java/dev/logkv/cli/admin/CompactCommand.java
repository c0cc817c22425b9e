package dev.logkv.cli.admin;

import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.WatchedWork;
import dev.logkv.cli.option.CompressionArgument;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** The {@code compact} command: runs a full compaction. */
@Command(
        name = "compact",
        header = "Run a full compaction and reclaim the space of dead data.",
        description = {
            "Reclaims the space of overwritten, deleted and expired data, which"
                    + " rewrites much of the store. The store compacts automatically, so run"
                    + " this only when it is mostly idle. You can interrupt it at any time"
                    + " without losing completed work.",
            "Tables with another compression than the chosen one are rewritten too, so"
                    + " --compression converts the whole store.",
            "Files that are not rewritten are verified. If a corrupt file remains, everything else"
                    + " is compacted, the key ranges to delete are printed, and the exit code is 3.",
            "In the shell, Ctrl-C only stops waiting; the compaction continues in the"
                    + " background."
        },
        footer = {"", "Examples:", "  logkv compact data"})
public final class CompactCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;
    @Mixin private CompressionArgument compression;
    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() {
        List<Stats.CorruptFile> corrupt;
        try (Stores.Session session = store.openExisting(compression.applyTo(context.stores()))) {
            LogKV db = session.db();
            Stats before = db.stats();
            long started = System.nanoTime();
            compact(db, before);
            corrupt = db.stats().corruptFiles();
            if (!quiet.isSet()) {
                new TreeChange(before, db.stats(), System.nanoTime() - started)
                        .lines("compacted", Style.of(context.streams()))
                        .forEach(context.streams().out()::line);
            }
        }
        context.streams().out().flush();
        if (!corrupt.isEmpty()) {
            CorruptFilesText.lines(corrupt).forEach(context.streams()::say);
            return ExitCodes.DAMAGE;
        }
        return ExitCodes.OK;
    }

    private void compact(LogKV db, Stats before) {
        long total = bytesAboveBottom(before);
        try (var progress =
                ProgressBar.on(
                        context.streams(),
                        "compact",
                        total == 0 ? ProgressBar.UNKNOWN : total,
                        Humanize::bytes)) {
            WatchedWork.run(
                    context.streams(),
                    "compact",
                    db::compact,
                    () -> progress.update(done(before, db.stats())));
        }
    }

    /**
     * Returns the progress in bytes: how much data has reached the bottom level or, if all of it
     * started there, how much has been rewritten.
     */
    static long done(Stats before, Stats now) {
        long total = bytesAboveBottom(before);
        return total == 0
                ? now.tree().mergeWrittenBytes() - before.tree().mergeWrittenBytes()
                : Math.max(0, total - bytesAboveBottom(now));
    }

    /** Returns the bytes that remain to be compacted into the bottom level, including the log. */
    private static long bytesAboveBottom(Stats stats) {
        long tables =
                stats.tree().levels().stream()
                        .takeWhile(level -> !level.bottom())
                        .mapToLong(Stats.LevelStats::liveBytes)
                        .sum();
        return tables + (stats.entries() == 0 ? 0 : stats.logBytes());
    }
}
