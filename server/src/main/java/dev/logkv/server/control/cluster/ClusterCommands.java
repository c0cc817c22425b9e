package dev.logkv.server.control.cluster;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Flag.IN_SCRIPTS;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Category;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.routing.Roles;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Member;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The cluster commands: topology queries for clients, and administration for operators. */
public final class ClusterCommands {
    private final Cluster cluster;

    public ClusterCommands(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Declares the cluster commands on a standalone server, where they only return an error. */
    public static void declareDisabled(CommandTable table) {
        Rows group = table.group(Group.SERVER);
        group.node("cluster", -2, "subcommand [argument ...]")
                .noKeys()
                .ordinary()
                .runs(ClusterCommands::refuse);
        group.node("asking", 1, "")
                .noKeys()
                .ordinary(FAST)
                .about(Category.CONNECTION)
                .runs(ClusterCommands::refuse);
        group.node("readonly", 1, "")
                .noKeys()
                .ordinary(FAST)
                .about(Category.CONNECTION)
                .runs(ClusterCommands::refuse);
        group.node("readwrite", 1, "")
                .noKeys()
                .ordinary(FAST)
                .about(Category.CONNECTION)
                .runs(ClusterCommands::refuse);
    }

    public static void declare(CommandTable table, Receiver<ClusterCommands> self) {
        Rows group = table.group(Group.SERVER);
        declareForClients(group, self);
        SlotCommands.declare(group);
        declareForOperators(group, self);
    }

    private static void declareForClients(Rows group, Receiver<ClusterCommands> self) {
        group.node("cluster|slots", 2, "")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, ClusterCommands::slots);
        group.node("cluster|shards", 2, "")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, ClusterCommands::shards);
        group.node("cluster|nodes", 2, "")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, ClusterCommands::nodes);
        group.node("cluster|info", 2, "")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, ClusterCommands::info);
        group.node("cluster|replicas", 3, "node-id")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::replicas);
        group.node("cluster|slaves", 3, "node-id")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::replicas);
        group.node("cluster|myid", 2, "")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, ClusterCommands::myId);
        group.node("cluster|myshardid", 2, "")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(self, ClusterCommands::myShardId);
        group.node("cluster|keyslot", 3, "key")
                .noKeys()
                .ordinary(IN_SCRIPTS)
                .runs(call -> call.reply().integer(Slots.of(call.argument(2))));
        // ASKING does nothing: slots move between shards atomically, so no node ever replies ASK.
        group.connection("asking", 1, "")
                .noKeys()
                .ordinary(FAST)
                .about(Category.CONNECTION)
                .runs(call -> call.reply().ok());
        group.connection("readonly", 1, "")
                .noKeys()
                .ordinary(FAST)
                .about(Category.CONNECTION)
                .runs(call -> setReadOnly(call, true));
        group.connection("readwrite", 1, "")
                .noKeys()
                .ordinary(FAST)
                .about(Category.CONNECTION)
                .runs(call -> setReadOnly(call, false));
    }

    private static void declareForOperators(Rows group, Receiver<ClusterCommands> self) {
        group.node("cluster|status", 2, "").noKeys().ordinary().runs(self, ClusterCommands::status);
        group.node("cluster|raftaddress", 2, "")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::raftAddress);
        group.node("cluster|remove", 3, "node-id")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::remove);
        group.node("cluster|cancelremove", 3, "node-id")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::cancelRemoval);
        group.node("cluster|moveleader", 4, "shard node-id")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::moveLeader);
        group.node("cluster|rebalance", 2, "")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::rebalance);
        group.node("cluster|split", 3, "shards")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::split);
        group.node("cluster|recover", 4, "shard node-id")
                .noKeys()
                .admin()
                .runs(self, ClusterCommands::recover);
        group.node("cluster|digest", 2, "").noKeys().admin().runs(self, ClusterCommands::digest);
    }

    private Roles roles() {
        return new Roles(cluster.topology());
    }

    private void slots(Call call) {
        TopologyReplies.slots(call.reply(), roles());
    }

    private void shards(Call call) {
        TopologyReplies.shards(call.reply(), roles());
    }

    private void nodes(Call call) {
        call.reply().verbatim(TopologyReplies.nodes(roles()));
    }

    private void info(Call call) {
        call.reply().verbatim(TopologyReplies.info(roles()));
    }

    private void myId(Call call) {
        call.reply().bulk(cluster.topology().self());
    }

    /**
     * Replies with the cluster id plus the index of the first shard of this node's master. A master
     * and its replicas thus report the same shard id, as in Redis.
     */
    private void myShardId(Call call) {
        Roles roles = roles();
        Member master = roles.nearestMaster(roles.self());
        call.reply()
                .bulk(
                        roles.topology().clusterId().toString().replace("-", "")
                                + HexFormat.of()
                                        .toHexDigits(roles.shardsOf(master).getFirst().index()));
    }

    private void status(Call call) {
        call.reply().bulk(ClusterStatus.of(cluster.topology()));
    }

    private void replicas(Call call) {
        Roles roles = roles();
        String id = Text.excerpt(call.argument(2));
        Member master = roles.topology().member(id);
        if (master == null) {
            throw new CommandException("ERR Unknown node " + id);
        }
        if (!roles.isMaster(master)) {
            throw new CommandException("ERR The specified node is not a master");
        }
        List<Member> replicas = roles.replicasOf(master);
        call.reply().array(replicas.size());
        replicas.forEach(replica -> call.reply().bulk(TopologyReplies.node(roles, replica)));
    }

    private static void setReadOnly(Call call, boolean readOnly) {
        Client.of(call).session().setReadOnly(readOnly);
        call.reply().ok();
    }

    private void raftAddress(Call call) {
        call.reply().bulk(roles().self().address().forNodes());
    }

    private void remove(Call call) {
        String id = Text.excerpt(call.argument(2));
        Execution.of(call).replyLater(() -> cluster.remove(id), (reply, _) -> reply.ok());
    }

    private void cancelRemoval(Call call) {
        String id = Text.excerpt(call.argument(2));
        Execution.of(call).replyLater(() -> cluster.cancelRemoval(id), (reply, _) -> reply.ok());
    }

    private void moveLeader(Call call) {
        changeShard(call, cluster::moveLeader);
    }

    private void recover(Call call) {
        changeShard(call, cluster::recover);
    }

    private void changeShard(
            Call call, BiFunction<Integer, String, CompletableFuture<@Nullable Void>> change) {
        long shard = call.integer(2);
        if (shard < 0 || shard >= cluster.topology().shards().size()) {
            throw new CommandException("ERR the cluster has no shard " + shard);
        }
        String id = Text.excerpt(call.argument(3));
        Execution.of(call)
                .replyLater(() -> change.apply((int) shard, id), (reply, _) -> reply.ok());
    }

    private void rebalance(Call call) {
        Execution.of(call).replyLater(cluster::rebalance, ClusterCommands::describe);
    }

    private void split(Call call) {
        long shards =
                call.integer(
                        2,
                        1,
                        Topology.SHARDS_MAX,
                        "ERR the number of shards must be between 1 and " + Topology.SHARDS_MAX);
        Execution.of(call).replyLater(() -> cluster.split((int) shards), ClusterCommands::describe);
    }

    private static void describe(ReplyBuffer reply, Optional<String> step) {
        step.map(Text::utf8).ifPresentOrElse(reply::bulk, reply::nil);
    }

    private void digest(Call call) {
        Execution.of(call).replyLater(cluster::digests, ClusterCommands::digests);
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
