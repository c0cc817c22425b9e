package dev.logkv.benchmarks;

import dev.logkv.benchmarks.application.ApplicationCommand;
import dev.logkv.benchmarks.cluster.ClusterCommand;
import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Engines;
import dev.logkv.benchmarks.index.IndexesCommand;
import dev.logkv.benchmarks.quiet.QuietCosts;
import dev.logkv.benchmarks.record.RecordCommand;
import dev.logkv.benchmarks.server.ServerCommand;
import dev.logkv.benchmarks.speed.SpeedCommand;
import dev.logkv.benchmarks.workload.Families;
import dev.logkv.benchmarks.workload.Family;
import java.util.ArrayList;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParameterException;

/** The benchmark command, which {@code benchmarks/run.sh} builds and starts. */
public final class Benchmarks {

    private static final int HELP_COLUMNS = 120;

    private Benchmarks() {}

    /** Runs a subcommand and exits with its code. */
    public static void main(String[] args) {
        System.exit(execute(commandLine(), args));
    }

    static int execute(CommandLine command, String... args) {
        if (args.length == 0) {
            command.usage(command.getErr());
            return ExitCode.USAGE;
        }
        return command.execute(args);
    }

    static CommandLine commandLine() {
        CommandLine root = Preset.CUSTOM.command();
        Preset.SUBCOMMANDS.forEach(preset -> root.addSubcommand(preset.command()));
        root.addSubcommand(new SpeedCommand());
        root.addSubcommand(new IndexesCommand());
        root.addSubcommand(new ApplicationCommand());
        root.addSubcommand(new RecordCommand(Benchmarks.class));
        root.addSubcommand(ServerCommand.commandLine());
        root.addSubcommand(ClusterCommand.commandLine());
        QuietCosts.addTo(root);
        root.getCommandSpec().usageMessage().footer(footer());
        return root.setUsageHelpWidth(HELP_COLUMNS)
                .setAllowSubcommandsAsOptionParameters(true)
                .setParameterExceptionHandler(Benchmarks::reject)
                .setExecutionStrategy(Benchmarks::dispatch)
                .setExecutionExceptionHandler(Benchmarks::fail);
    }

    private static int dispatch(CommandLine.ParseResult parsed) {
        if (parsed.hasSubcommand()
                && !parsed.matchedOptions().isEmpty()
                && !parsed.isUsageHelpRequested()) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(), "options must follow the subcommand");
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static int reject(ParameterException e, String[] args) {
        e.getCommandLine().getErr().println(e.getMessage() + "; see benchmarks/run.sh --help");
        return ExitCode.USAGE;
    }

    private static int fail(Exception e, CommandLine command, CommandLine.ParseResult parsed)
            throws Exception {
        if (e instanceof IllegalArgumentException) {
            command.getErr().println(e.getMessage());
            return ExitCode.USAGE;
        }
        throw e;
    }

    private static String[] footer() {
        var lines = new ArrayList<String>();
        lines.add(
                "  micro        JMH micro-benchmarks of the hot paths: micro [JMH OPTIONS] [PATTERN...]");
        lines.add(
                "\nEngines: "
                        + String.join(", ", Engines.all().stream().map(EngineKind::name).toList()));
        lines.add("\nFamilies and their workloads:");
        for (Family family : Families.all()) {
            lines.add("  " + family.name() + ": " + String.join(", ", family.workloads()));
        }
        lines.add(
                """

                Fills run to completion; the report marks a workload that --seconds has ended with *. seek+50
                scans 50 entries, readrandom-2 has two threads, and batch-100 fills in atomic batches. YCSB has a
                Zipf constant of 0.99: A has 50 %% updates, B 5 %% and C none; D inserts and reads the latest keys,
                E inserts and scans up to 100 entries, and F reads, modifies and writes. LogKV reclaims an empty
                log only after a minute, so pass --rest 65 for its settled space. With eight threads, MVStore can
                fail the check of the transactions' counters.\
                """);
        lines.add(
                "\nMemory-limited workloads run under benchmarks/limited.sh, and slow-device under benchmarks/slow-device.sh. Relative paths are resolved against the repository root.");
        lines.add(
                "\nExit codes: 0 success; 1 an engine returned a wrong result, failed or timed out; 2 invalid arguments or too little disk space.");
        return lines.toArray(String[]::new);
    }
}
