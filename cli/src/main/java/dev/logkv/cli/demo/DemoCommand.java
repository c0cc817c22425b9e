package dev.logkv.cli.demo;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.TemporaryPath;
import dev.logkv.cli.console.Output;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code demo} command: parses its options and runs {@link Demo}. */
@Command(
        name = "demo",
        header = "Run a demo on a feed of market trades.",
        description = {
            "Writes and reads trades. Then it kills a writing process with kill -9,"
                    + " and checks that every acknowledged write survived, that no transaction"
                    + " was partially applied, and that a replica built from the change feed"
                    + " equals the store. Takes well under a minute. The exit code is 1 if"
                    + " anything is missing or corrupt.",
            "With --cluster, it starts three nodes on this machine, kills the leader while it"
                    + " writes, and checks every acknowledged write on the new leader."
        },
        footer = {
            "",
            "Examples:",
            "  logkv demo",
            "  logkv demo --cluster",
            "  logkv demo --seed 7 --dir market       keeps the store for inspection",
            "  logkv demo --trades trades.csv"
        })
public final class DemoCommand implements Callable<Integer> {

    @ParentCommand private CommandContext context;

    @Option(
            names = "--cluster",
            description = "Run a cluster of three nodes on free ports, instead of one store.")
    private boolean isCluster;

    @Option(
            names = "--trades",
            paramLabel = "FILE",
            description =
                    "CSV file with the columns timestamp_ms, symbol, trade_id, side, price, amount."
                            + " If the demo needs more trades, it repeats them with later times."
                            + " Default: simulated trades.")
    private @Nullable Path trades;

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "Number of trades to write before the first kill. Default: 300,000, or"
                            + " all trades of the file; 1,000 with --cluster.")
    private @Nullable Integer count;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "42",
            description =
                    "Determines the simulated trades and when the process is killed. Default: 42.")
    private long seed;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory for the store, new or empty. The store is kept. Default: a temporary"
                            + " directory, which is deleted.")
    private @Nullable Path directory;

    @Override
    public Integer call() throws IOException {
        if (count != null && count < 1) {
            throw CommandFailure.usage("--count is " + count + "; must be at least 1");
        }
        if (isCluster && count != null && count > ClusterDemo.COUNT_MAX) {
            throw CommandFailure.usage(
                    "--count is "
                            + count
                            + "; with --cluster it must be at most "
                            + ClusterDemo.COUNT_MAX);
        }
        FeedSource source =
                trades == null ? new FeedSource.Simulated(seed) : FeedSource.FromFile.read(trades);
        if (directory != null) {
            return run(emptyDirectory(directory), source, _ -> {});
        }
        try (var temporary = TemporaryPath.directory("logkv-demo-")) {
            return run(temporary.path(), source, temporary::beforeDeleting);
        }
    }

    /**
     * Runs a demo and returns the exit code.
     *
     * @param cleanup registers an action to run before the temporary directory is deleted
     */
    private int run(Path store, FeedSource source, Consumer<Runnable> cleanup) throws IOException {
        Output out = context.streams().out();
        Style style = Style.of(context.streams());
        int trades =
                count != null ? count : isCluster ? ClusterDemo.USUAL_COUNT : source.usualCount();
        out.line(style.bold("LogKV demo: a market feed"));
        Table.aligningLeft(2)
                .row("feed", source.description())
                .row("store", store + (directory == null ? " (temporary; --dir DIR keeps it)" : ""))
                .render(style)
                .forEach(out::line);
        if (isCluster) {
            return ClusterDemo.run(store, source.begin(), trades, context.streams(), cleanup);
        }
        boolean isGood = new Demo(store, source, trades, seed, out, style).run();
        return isGood ? ExitCodes.OK : ExitCodes.ABSENT;
    }

    private static Path emptyDirectory(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                if (!files.allMatch(file -> LogKV.isSystemFile(file.toFile().getName()))) {
                    throw CommandFailure.usage(
                            directory + " is not empty; the demo needs a new or empty directory");
                }
            }
        }
        return directory;
    }
}
