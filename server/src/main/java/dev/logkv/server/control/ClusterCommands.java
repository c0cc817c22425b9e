package dev.logkv.server.control;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.executor.Client;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology.Member;
import java.util.List;

/** The commands of Redis Cluster's clients, and those of a cluster's operator. */
public final class ClusterCommands {
    private final Executor executor;
    private final Cluster cluster;

    private ClusterCommands(Executor executor, Cluster cluster) {
        this.executor = executor;
        this.cluster = cluster;
    }

    public static void declare(Executor executor) {
        CommandTable.Declarations group = executor.commands().group(Group.SERVER);
        Cluster cluster = executor.cluster();
        if (cluster == null) {
            group.node("cluster", -2, "subcommand [argument ...]", ClusterCommands::refuse);
            for (String name : List.of("asking", "readonly", "readwrite")) {
                group.node(name, 1, "", ClusterCommands::refuse);
            }
        } else {
            var commands = new ClusterCommands(executor, cluster);
            commands.declareForClients(group);
            commands.declareForOperators(group);
        }
    }

    private void declareForClients(CommandTable.Declarations group) {
        group.node("cluster|slots", 2, "", call -> TopologyReplies.slots(call.reply(), roles()));
        group.node("cluster|shards", 2, "", call -> TopologyReplies.shards(call.reply(), roles()));
        group.node(
                "cluster|nodes",
                2,
                "",
                call -> call.reply().verbatim(TopologyReplies.nodes(roles())));
        group.node(
                "cluster|info",
                2,
                "",
                call -> call.reply().verbatim(TopologyReplies.info(roles())));
        group.node("cluster|replicas", 3, "node-id", this::replicas);
        group.node("cluster|slaves", 3, "node-id", this::replicas);
        group.node("cluster|myid", 2, "", call -> call.reply().bulk(cluster.topology().self()));
        group.node(
                "cluster|keyslot",
                3,
                "key",
                call -> call.reply().integer(Slots.of(call.argument(2))));
        // Only whole shards move, so no node ever replies ASK.
        group.connection("asking", 1, "", call -> call.reply().ok());
        group.connection("readonly", 1, "", call -> setReadOnly(call, true));
        group.connection("readwrite", 1, "", call -> setReadOnly(call, false));
    }

    private void declareForOperators(CommandTable.Declarations group) {
        group.node(
                "cluster|status",
                2,
                "",
                call -> call.reply().bulk(ClusterStatus.of(cluster.topology())));
        group.node("cluster|raftaddress", 2, "", this::raftAddress);
        group.node("cluster|remove", 3, "node-id", this::remove);
        group.node("cluster|rebalance", 2, "", _ -> rebalance());
        group.node(
                "cluster|digest",
                2,
                "",
                _ -> executor.dispatcher().replyLater(cluster::digests, ClusterCommands::digests));
    }

    private Roles roles() {
        return new Roles(cluster.topology());
    }

    private void replicas(Call call) {
        Roles roles = roles();
        String id = Text.excerpt(call.argument(2));
        Member master = roles.topology().member(id);
        if (master == null) {
            throw new CommandException("ERR Unknown node " + id);
        }
        if (roles.masterOf(master) != null) {
            throw new CommandException("ERR The specified node is not a master");
        }
        List<Member> replicas = roles.replicasOf(master);
        call.reply().array(replicas.size());
        replicas.forEach(replica -> call.reply().bulk(TopologyReplies.node(roles, replica)));
    }

    private static void setReadOnly(Call call, boolean readOnly) {
        Client.of(call).setReadOnly(readOnly);
        call.reply().ok();
    }

    private void raftAddress(Call call) {
        call.reply().bulk(roles().self().address().forNodes());
    }

    private void remove(Call call) {
        String id = Text.excerpt(call.argument(2));
        executor.dispatcher().replyLater(() -> cluster.remove(id), (reply, _) -> reply.ok());
    }

    private void rebalance() {
        executor.dispatcher()
                .replyLater(
                        cluster::rebalance,
                        (reply, move) ->
                                move.map(Text::utf8).ifPresentOrElse(reply::bulk, reply::nil));
    }

    private static void digests(ReplyBuffer reply, List<Cluster.Digest> digests) {
        reply.array(digests.size());
        for (Cluster.Digest digest : digests) {
            reply.array(3);
            reply.integer(digest.shard());
            reply.integer(digest.index());
            reply.bulk(digest.hash());
        }
    }

    private static void refuse(Call call) {
        throw new CommandException("ERR This instance has cluster support disabled");
    }
}
