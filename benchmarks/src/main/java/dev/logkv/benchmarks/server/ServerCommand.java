package dev.logkv.benchmarks.server;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The parent of the server benchmarks. */
@Command(
        name = "server",
        description = "The Redis-protocol server, beside Redis, Valkey and Kvrocks.")
public final class ServerCommand {

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    private ServerCommand() {}

    /** Returns the command with its parts. */
    public static CommandLine commandLine() {
        var server = new CommandLine(new ServerCommand());
        add(server, "mix", Rates.mix(), "16 commands in turn, beside Valkey.", "rates");
        add(
                server,
                "commands",
                new CommandSweep(),
                "Every kind of command at several sizes, beside Valkey.");
        add(
                server,
                "search",
                new Searches(),
                "Searches by tag and vector, and indexed writes, beside Kvrocks.");
        add(
                server,
                "queries",
                new Queries(),
                "Pages, facets, text and the nearest vectors, beside SQLite and Lucene.");
        add(server, "json", new Documents(), "JSON documents of 1 KB and 1 MB, beside Kvrocks.");
        add(server, "latency", new ServerLatency(), "Latency at a fixed rate, from the start on.");
        add(server, "synced", Rates.synced(), "SET with an fsync before each reply.");
        add(
                server,
                "leaderboard",
                Rates.leaderboard(),
                "The mix's updates and ranks, beside Redis.");
        add(server, "bullmq", new BullMq(), "BullMQ's jobs, over time. Needs node and npm.");
        add(server, "large", new Large(), "More data than memory, and restarts. Needs root.");
        add(server, "beyond-memory", new BeyondMemory(), "Cold reads beside Kvrocks. Needs root.");
        return server;
    }

    public static void add(
            CommandLine parent, String name, Part part, String description, String... aliases) {
        var command = new CommandLine(part);
        command.getCommandSpec().usageMessage().description(description).showDefaultValues(true);
        parent.addSubcommand(name, command, aliases);
    }
}
