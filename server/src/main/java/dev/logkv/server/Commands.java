package dev.logkv.server;

import dev.logkv.server.acl.CommandNames;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.FlushLog;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.control.CompactionCommands;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.control.Modules;
import dev.logkv.server.control.ShutdownCommand;
import dev.logkv.server.control.client.AclCommands;
import dev.logkv.server.control.client.ClientCommands;
import dev.logkv.server.control.client.ClientListCommands;
import dev.logkv.server.control.client.ConnectionCommands;
import dev.logkv.server.control.client.PubSubCommands;
import dev.logkv.server.control.client.TrackingCommands;
import dev.logkv.server.control.client.TransactionCommands;
import dev.logkv.server.control.cluster.ClusterCommands;
import dev.logkv.server.control.cluster.SentinelCommands;
import dev.logkv.server.control.server.ConfigCommands;
import dev.logkv.server.control.server.InfoCommand;
import dev.logkv.server.control.server.LatencyCommands;
import dev.logkv.server.control.server.MemoryCommands;
import dev.logkv.server.control.server.PersistenceCommands;
import dev.logkv.server.control.server.ReplicaWaits;
import dev.logkv.server.control.server.SearchSettings;
import dev.logkv.server.control.server.ServerCommands;
import dev.logkv.server.control.server.Settings;
import dev.logkv.server.control.table.CommandTableCommands;
import dev.logkv.server.node.Node;
import dev.logkv.server.script.FunctionCommands;
import dev.logkv.server.script.Functions;
import dev.logkv.server.script.ScriptCommands;
import dev.logkv.server.script.Scripts;
import dev.logkv.server.search.IndexCommands;
import dev.logkv.server.search.Searches;
import dev.logkv.server.type.bucket.BucketCommands;
import dev.logkv.server.type.generic.DumpCommands;
import dev.logkv.server.type.generic.KeyCommands;
import dev.logkv.server.type.geo.GeoCommands;
import dev.logkv.server.type.hash.HashCommands;
import dev.logkv.server.type.hyperloglog.HyperLogLogCommands;
import dev.logkv.server.type.json.JsonCommands;
import dev.logkv.server.type.list.ListCommands;
import dev.logkv.server.type.set.SetCommands;
import dev.logkv.server.type.stream.StreamCommands;
import dev.logkv.server.type.stream.StreamNodeLimits;
import dev.logkv.server.type.string.StringCommands;
import dev.logkv.server.type.zset.SortedSetCommands;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Registers every group of commands in a {@link CommandTable}. */
final class Commands {

    /** A standalone server's command table, for metadata only: its handlers cannot run. */
    private static final CommandTable STANDALONE = inspect(false);

    /**
     * The command names that ACL rules may use. They include standalone and cluster commands, so
     * that one ACL file is valid on every server.
     */
    static final CommandNames NAMES =
            new CommandNames(
                    Stream.of(STANDALONE, inspect(true))
                            .flatMap(table -> table.all().stream())
                            .map(Command::name)
                            .toList());

    /** The dependencies of the handlers that work on server state instead of stored data. */
    private record Server(
            Node node,
            Deployment deployment,
            @Nullable Scripts scripts,
            @Nullable Functions functions,
            ShutdownCommand shutdown,
            PersistenceCommands persistence) {}

    private Commands() {}

    /** Fills a server's command table. */
    static void declare(Core core, Deployment deployment) {
        Node node = core.node();
        var persistence =
                new PersistenceCommands(
                        deployment, node.clock(), node.statistics(), node.loop(), node.failures());
        core.shutdown().saveIf(persistence.savePoints()::exist);
        declare(
                core.commands(),
                Receiver.of(
                        new Server(
                                node,
                                deployment,
                                core.scripts(),
                                core.functions(),
                                core.shutdown(),
                                persistence)),
                deployment.cluster() != null,
                deployment.sentinelName() != null);
    }

    /** Returns whether the named command has {@link Flag#NEEDS_SESSION}. Ignores case. */
    static boolean needsSession(String name) {
        Command command = STANDALONE.named(name.toLowerCase(Locale.ROOT));
        return command != null && command.has(Flag.NEEDS_SESSION);
    }

    /** Returns a command table for metadata only: its handlers cannot run. */
    static CommandTable inspect(boolean isClustered) {
        var table = new CommandTable();
        declare(table, Receiver.absent(), isClustered, isClustered);
        table.enableJson();
        return table;
    }

    /** Adds all commands to the table, in the order in which {@code COMMAND} lists them. */
    private static void declare(
            CommandTable table, Receiver<Server> server, boolean isClustered, boolean isSentinel) {
        var nodeLimits = new StreamNodeLimits();
        var searches = new Searches();
        Receiver<Node> node = server.map(Server::node);
        ConnectionCommands.declare(
                table,
                server.map(s ->
                        new ConnectionCommands(
                                s.node().clients(),
                                s.node().acl(),
                                s.deployment(),
                                new Modules(table))));
        ClientCommands.declare(table, node.map(n -> new ClientCommands(n.clients(), n.pause())));
        ClientListCommands.declare(
                table, node.map(n -> new ClientListCommands(n.clients(), n.pubSub(), n.acl())));
        TrackingCommands.declare(
                table, node.map(n -> new TrackingCommands(n.clients(), n.tracking())));
        CommandTableCommands.declare(table);
        ConfigCommands.declare(table, server.map(s -> config(s, nodeLimits, searches)));
        InfoCommand.declare(table, server.map(s -> info(s, table)));
        PersistenceCommands.declare(table, server.map(Server::persistence));
        ShutdownCommand.declare(table, server.map(Server::shutdown));
        LatencyCommands.declare(table, node.map(n -> new LatencyCommands(n.statistics(), table)));
        MemoryCommands.declare(
                table,
                server.map(s ->
                        new MemoryCommands(
                                s.node().clients(), s.deployment().stores(), s.scripts())));
        ServerCommands.declare(
                table,
                server.map(s ->
                        new ServerCommands(
                                s.node().slowLog(),
                                s.node().monitors(),
                                s.deployment(),
                                new ReplicaWaits(s.deployment(), s.node().loop()))));
        CompactionCommands.declare(
                table, server.map(s -> new CompactionCommands(s.deployment().compactions())));
        AclCommands.declare(table, node.map(n -> new AclCommands(n.acl(), table)));
        if (isClustered) {
            ClusterCommands.declare(
                    table, node.map(n -> new ClusterCommands(Objects.requireNonNull(n.cluster()))));
        } else {
            ClusterCommands.declareDisabled(table);
        }
        if (isSentinel) {
            SentinelCommands.declare(table, node.map(Commands::sentinel));
        }

        KeyCommands.declare(
                table,
                server.map(s ->
                        new FlushLog(
                                s.deployment().backups().hasTarget(),
                                s.deployment().cluster() != null)));
        DumpCommands.declare(table, nodeLimits);
        StringCommands.declare(table);
        HyperLogLogCommands.declare(table);
        HashCommands.declare(table);
        SetCommands.declare(table);
        ListCommands.declare(table);
        SortedSetCommands.declare(table);
        GeoCommands.declare(table);
        StreamCommands.declare(table, nodeLimits);
        JsonCommands.declare(table);
        IndexCommands.declare(table, searches);
        SearchSettings.declare(table, searches);

        TransactionCommands.declare(table);
        ScriptCommands.declare(
                table, server.map(s -> new ScriptCommands(s.scripts(), s.node().busyScripts())));
        FunctionCommands.declare(
                table,
                server.map(s -> new FunctionCommands(s.functions(), s.node().busyScripts())));
        PubSubCommands.declare(table, node.map(n -> new PubSubCommands(n.pubSub())));
        BucketCommands.declare(table);
    }

    private static ConfigCommands config(
            Server server, StreamNodeLimits nodeLimits, Searches searches) {
        Node node = server.node();
        return new ConfigCommands(
                Settings.of(
                        node.statistics(),
                        node.clients(),
                        node.slowLog(),
                        node.busyScripts(),
                        node.tracking().table(),
                        node.pubSub(),
                        node.staleReads(),
                        server.deployment(),
                        nodeLimits,
                        searches,
                        server.persistence()),
                node.statistics(),
                node.cluster());
    }

    private static SentinelCommands sentinel(Node node) {
        return new SentinelCommands(
                Objects.requireNonNull(node.cluster()),
                Objects.requireNonNull(node.sentinelName()));
    }

    private static InfoCommand info(Server server, CommandTable table) {
        Node node = server.node();
        return new InfoCommand(
                node.statistics(),
                node.clients(),
                node.tracking(),
                node.ranks(),
                node.pubSub(),
                table,
                server.scripts(),
                server.persistence(),
                server.deployment());
    }
}
