package dev.logkv.cli.admin;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.option.StoreDirectory;
import dev.logkv.engine.tool.BackupHold;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code stats} command: prints the metrics of a store. */
@Command(
        name = "stats",
        header = "Print the metrics of a store.",
        description = {
            "Shows the contents of the store, its disk usage and the state of"
                    + " background work. The LSM tree is drawn in lookup order: first the log,"
                    + " then each level of tables. All bars have the same scale.",
            "The compression ratio is the size of the tables' entries before compression, divided"
                    + " by the size of the table files. Without compression, it is below 1.",
            "Background activity and write counters are known only to the process"
                    + " that has the store open; run 'stats' in the shell to see them."
        },
        footer = {"", "Examples:", "  logkv stats data", "  logkv stats data --json"})
public final class StatsCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;
    @Mixin private StoreDirectory store;

    @Option(names = "--json", description = "Print the metrics as one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        Output out = context.streams().out();
        try (Stores.Session session = store.openToRead()) {
            Stats stats = session.db().stats();
            Compression compression = LogKV.compressionOf(store.directory());
            List<BackupHold> holds = BackupHold.of(store.directory());
            if (json) {
                out.line(
                        StatsJson.of(
                                stats,
                                compression,
                                session.db().bucketNames(),
                                session.db().feeds(),
                                holds));
            } else {
                StatsText.lines(
                                stats,
                                compression,
                                session.db().bucketNames(),
                                session.isReadOnly(),
                                Style.of(context.streams()))
                        .forEach(out::line);
                HoldsText.ofFeeds(session.db().feeds(), Style.of(context.streams()))
                        .forEach(out::line);
                HoldsText.ofBackups(holds, Style.of(context.streams())).forEach(out::line);
            }
        }
        out.flush();
        return ExitCodes.OK;
    }
}
