package dev.logkv.cli.admin;

import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.WatchedWork;
import dev.logkv.cli.option.QuietArgument;
import dev.logkv.cli.option.StoreArguments;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** The {@code flush} command: flushes the memtables to tables. */
@Command(
        name = "flush",
        header = "Flush the memtables to sorted tables.",
        description =
                "Afterwards the log is empty, so the store opens as fast as possible. The"
                        + " store flushes automatically whenever a log segment is full.",
        footer = {"", "Examples:", "  logkv flush data"})
public final class FlushCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreArguments store;
    @Mixin private QuietArgument quiet;

    @Override
    public Integer call() {
        try (Stores.Session session = store.openExisting()) {
            LogKV db = session.db();
            Stats before = db.stats();
            long started = System.nanoTime();
            WatchedWork.run(context.streams(), "flush", db::flush, () -> {});
            if (!quiet.isSet()) {
                new TreeChange(before, db.stats(), System.nanoTime() - started)
                        .lines("flushed", Style.of(context.streams()))
                        .forEach(context.streams().out()::line);
            }
        }
        context.streams().out().flush();
        return ExitCodes.OK;
    }
}
