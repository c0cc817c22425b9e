package dev.logkv.server;

import dev.logkv.server.acl.CommandNames;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.control.AclCommands;
import dev.logkv.server.control.ClientCommands;
import dev.logkv.server.control.ClientListCommands;
import dev.logkv.server.control.ClusterCommands;
import dev.logkv.server.control.CommandTableCommands;
import dev.logkv.server.control.CompactionCommands;
import dev.logkv.server.control.ConfigCommands;
import dev.logkv.server.control.ConnectionCommands;
import dev.logkv.server.control.InfoCommand;
import dev.logkv.server.control.Node;
import dev.logkv.server.control.PubSubCommands;
import dev.logkv.server.control.ScriptCommands;
import dev.logkv.server.control.ServerCommands;
import dev.logkv.server.control.TrackingCommands;
import dev.logkv.server.control.TransactionCommands;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.type.bucket.BucketCommands;
import dev.logkv.server.type.generic.KeyCommands;
import dev.logkv.server.type.hash.HashCommands;
import dev.logkv.server.type.list.ListCommands;
import dev.logkv.server.type.set.SetCommands;
import dev.logkv.server.type.stream.StreamCommands;
import dev.logkv.server.type.stream.StreamNodeLimits;
import dev.logkv.server.type.string.StringCommands;
import dev.logkv.server.type.zset.SortedSetCommands;
import java.util.Locale;
import java.util.stream.Stream;

/** The list of all groups of commands. */
final class Commands {

    /** The rows of a standalone server, without receivers. */
    private static final CommandTable STANDALONE = inspect(false);

    /** What an ACL rule may name. It is the same on every server, so that one file suits all. */
    static final CommandNames NAMES =
            new CommandNames(
                    Stream.of(STANDALONE, inspect(true))
                            .flatMap(table -> table.all().stream())
                            .map(Command::name)
                            .toList());

    /** What the handlers that do not work on stored data are created from. */
    private record Server(Executor executor, Node node) {}

    private Commands() {}

    /** Fills an executor's command table. */
    static void declare(Executor executor, Node node) {
        declare(
                executor.commands(),
                Receiver.of(new Server(executor, node)),
                executor.cluster() != null);
    }

    /** Returns whether a name in any case is that of a command with {@link Flag#NEEDS_SESSION}. */
    static boolean needsSession(String name) {
        Command command = STANDALONE.named(name.toLowerCase(Locale.ROOT));
        return command != null && command.has(Flag.NEEDS_SESSION);
    }

    private static CommandTable inspect(boolean isClustered) {
        var table = new CommandTable();
        declare(table, Receiver.absent(), isClustered);
        return table;
    }

    /** {@code COMMAND} lists the commands in this order. */
    private static void declare(CommandTable table, Receiver<Server> server, boolean isClustered) {
        var nodeLimits = new StreamNodeLimits();
        Receiver<Executor> executor = server.map(Server::executor);
        ConnectionCommands.declare(table, executor.map(ConnectionCommands::new));
        ClientCommands.declare(table, executor.map(ClientCommands::new));
        ClientListCommands.declare(table, executor.map(ClientListCommands::new));
        TrackingCommands.declare(table, executor.map(TrackingCommands::new));
        CommandTableCommands.declare(table);
        ConfigCommands.declare(
                table, server.map(s -> new ConfigCommands(s.executor(), s.node(), nodeLimits)));
        InfoCommand.declare(table, server.map(s -> new InfoCommand(s.executor(), s.node())));
        ServerCommands.declare(table, executor.map(ServerCommands::new));
        CompactionCommands.declare(
                table, server.map(s -> new CompactionCommands(s.node().compactions())));
        AclCommands.declare(table, executor.map(AclCommands::new));
        if (isClustered) {
            ClusterCommands.declare(table, executor.map(ClusterCommands::new));
        } else {
            ClusterCommands.declareDisabled(table);
        }

        KeyCommands.declare(table);
        StringCommands.declare(table);
        HashCommands.declare(table);
        SetCommands.declare(table);
        ListCommands.declare(table);
        SortedSetCommands.declare(table);
        StreamCommands.declare(table, nodeLimits);

        TransactionCommands.declare(table, executor.map(TransactionCommands::new));
        ScriptCommands.declare(table, executor.map(ScriptCommands::new));
        PubSubCommands.declare(table, executor.map(PubSubCommands::new));
        BucketCommands.declare(table);
    }
}
