package dev.logkv.cli;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.command.CommandTree;
import dev.logkv.cli.command.ExitCodes;
import dev.logkv.cli.command.Stores;
import dev.logkv.cli.console.Streams;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The top-level command: its help, the global options, and the context of its subcommands. */
@Command(
        name = "logkv",
        description = "An LSM-tree key-value store whose write-ahead log is also its value log.",
        versionProvider = RootCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  logkv demo",
            "  logkv put data btc 4411.99",
            "  logkv get data btc",
            "  logkv import data trades.csv -b trades --key symbol,timestamp_ms,trade_id",
            "  logkv scan data --bucket trades --prefix xrp-eth/ --reverse --limit 10",
            "",
            "Run 'logkv COMMAND --help' for the options of a command."
        },
        exitCodeListHeading = "\nExit codes:\n",
        exitCodeList = {
            "0:success",
            "1:the key does not exist, or its value is not the expected one",
            "2:invalid arguments",
            "3:stored data is corrupt; the message names the file and offset",
            "4:the store or the output is unusable: for example, the store or bucket"
                    + " does not exist, the store is already open, or the disk is full or"
                    + " failing",
            "5:an input file is missing or malformed"
        })
final class RootCommand implements Runnable, CommandContext {

    private final Streams streams;
    private final Stores stores;
    private final BiFunction<Streams, Stores, CommandTree> trees;
    private boolean isExitCodeHidden;

    @Spec private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Print this help.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean version;

    @Option(
            names = "--debug",
            scope = ScopeType.INHERIT,
            description =
                    "Print the stack trace of an error, and a server's detailed log. Same as"
                            + " LOGKV_DEBUG=1.")
    private boolean debug;

    RootCommand(Streams streams, Stores stores, BiFunction<Streams, Stores, CommandTree> trees) {
        this.streams = streams;
        this.stores = stores;
        this.trees = trees;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no command given");
    }

    @Override
    public Streams streams() {
        return streams;
    }

    @Override
    public Stores stores() {
        return stores;
    }

    @Override
    public int absent(String message) {
        if (isExitCodeHidden) {
            streams.say(message);
        }
        return ExitCodes.ABSENT;
    }

    @Override
    public CommandTree newCommandTree(Streams streams, Stores stores) {
        return trees.apply(streams, stores);
    }

    void hideExitCodes() {
        isExitCodeHidden = true;
    }

    @Override
    public boolean isDebug() {
        return debug || "1".equals(System.getenv(EnvironmentCheck.DEBUG));
    }

    /**
     * Reads the build version from the module descriptor, or from the jar manifest on the class
     * path.
     */
    static final class Version implements IVersionProvider {

        @Override
        public String[] getVersion() {
            var module = RootCommand.class.getModule().getDescriptor();
            String version =
                    module == null
                            ? RootCommand.class.getPackage().getImplementationVersion()
                            : module.rawVersion().orElse(null);
            return new String[] {"logkv " + (version == null ? "development" : version)};
        }
    }
}
