package dev.logkv.server;

import dev.logkv.server.acl.Classification;
import dev.logkv.server.command.CommandTable;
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
import dev.logkv.server.data.BitCommands;
import dev.logkv.server.data.BucketCommands;
import dev.logkv.server.data.DatabaseCommands;
import dev.logkv.server.data.ExpiryCommands;
import dev.logkv.server.data.HashCommands;
import dev.logkv.server.data.KeyCommands;
import dev.logkv.server.data.ListCommands;
import dev.logkv.server.data.MemoryCommand;
import dev.logkv.server.data.QueueCommands;
import dev.logkv.server.data.SetCommands;
import dev.logkv.server.data.SortCommand;
import dev.logkv.server.data.SortedSetCommands;
import dev.logkv.server.data.StreamClaims;
import dev.logkv.server.data.StreamCommands;
import dev.logkv.server.data.StreamGroupCommands;
import dev.logkv.server.data.StreamPendingCommands;
import dev.logkv.server.data.StreamReads;
import dev.logkv.server.data.StreamReports;
import dev.logkv.server.data.StringCommands;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.type.StreamNodeLimits;

/** The list of all groups of commands. */
final class Commands {
    private Commands() {}

    /** Fills an executor's command table. The manual lists the commands in this order. */
    static void declare(Executor executor, Node node) {
        CommandTable table = executor.commands();
        var nodeLimits = new StreamNodeLimits();
        ConnectionCommands.declare(executor);
        ClientCommands.declare(executor);
        ClientListCommands.declare(executor);
        TrackingCommands.declare(executor);
        CommandTableCommands.declare(table);
        ConfigCommands.declare(executor, node, nodeLimits);
        InfoCommand.declare(executor, node);
        ServerCommands.declare(executor);
        CompactionCommands.declare(table, node.compactions());
        AclCommands.declare(executor);
        ClusterCommands.declare(executor);

        DatabaseCommands.declare(table);
        KeyCommands.declare(table);
        MemoryCommand.declare(table);
        ExpiryCommands.declare(table);
        SortCommand.declare(table);
        StringCommands.declare(table);
        BitCommands.declare(table);

        HashCommands.declare(table);
        SetCommands.declare(table);

        QueueCommands.declare(table);
        ListCommands.declare(table);

        SortedSetCommands.declare(table);

        StreamCommands.declare(table, nodeLimits);
        StreamReads.declare(table);
        StreamGroupCommands.declare(table);
        StreamPendingCommands.declare(table);
        StreamClaims.declare(table);
        StreamReports.declare(table);

        TransactionCommands.declare(executor);
        ScriptCommands.declare(executor);
        PubSubCommands.declare(executor);
        BucketCommands.declare(table);

        Classification.declare(table);
    }
}
