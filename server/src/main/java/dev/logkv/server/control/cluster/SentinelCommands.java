package dev.logkv.server.control.cluster;

import static dev.logkv.server.command.Flag.NAMES_LEADER;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.routing.Roles;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The queries of Redis Sentinel, for a cluster with one shard. The leader is the master, and every
 * member is a sentinel. No replicas are listed, because followers serve no reads: they could not
 * distinguish clients that accept stale data from clients that mistake them for the master.
 */
public final class SentinelCommands {
    private static final String NAME = "master-name";

    private final Cluster cluster;
    private final String name;

    public SentinelCommands(Cluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    public static void declare(CommandTable table, Receiver<SentinelCommands> self) {
        Rows group = table.group(Group.SERVER);
        group.node("sentinel|get-master-addr-by-name", 3, NAME)
                .noKeys()
                .ordinary(NAMES_LEADER)
                .runs(self, SentinelCommands::address);
        group.node("sentinel|masters", 2, "")
                .noKeys()
                .ordinary(NAMES_LEADER)
                .runs(self, SentinelCommands::masters);
        group.node("sentinel|master", 3, NAME)
                .noKeys()
                .ordinary(NAMES_LEADER)
                .runs(self, (it, call) -> write(call.reply(), it.describeMaster(it.named(call))));
        for (String word : List.of("replicas", "slaves")) {
            group.node("sentinel|" + word, 3, NAME)
                    .noKeys()
                    .ordinary()
                    .runs(self, SentinelCommands::replicas);
        }
        group.node("sentinel|sentinels", 3, NAME)
                .noKeys()
                .ordinary()
                .runs(self, SentinelCommands::sentinels);
        group.node("sentinel|myid", 2, "")
                .noKeys()
                .ordinary()
                .runs(self, (it, call) -> call.reply().bulk(it.cluster.topology().self()));
        group.node("sentinel|ckquorum", 3, NAME)
                .noKeys()
                .ordinary()
                .runs(self, SentinelCommands::checkQuorum);
    }

    /**
     * Replies with the leader's address or, if unknown, nil, so that clients try another sentinel.
     */
    private void address(Call call) {
        var roles = new Roles(cluster.topology());
        Member leader = roles.topology().member(shard(roles).leader());
        if (!isNamed(call) || leader == null) {
            call.reply().nilArray();
            return;
        }
        call.reply().array(2);
        call.reply().bulk(leader.address().host());
        call.reply().bulk(Integer.toString(leader.address().port()));
    }

    private void masters(Call call) {
        ClientSession.of(call).setSentinelClient(true);
        call.reply().array(1);
        write(call.reply(), describeMaster(new Roles(cluster.topology())));
    }

    private void replicas(Call call) {
        var _ = named(call);
        call.reply().array(0);
    }

    private void sentinels(Call call) {
        List<Member> others = others(named(call));
        call.reply().array(others.size());
        others.forEach(member ->
                write(call.reply(), describe(member, member.address().forClients(), "sentinel")));
    }

    private void checkQuorum(Call call) {
        Roles roles = named(call);
        Shard shard = shard(roles);
        long usable =
                roles.topology().members().stream()
                        .filter(member -> Roles.isOnline(shard, member))
                        .count();
        if (usable < quorum(shard)) {
            throw new CommandException(
                    "NOQUORUM "
                            + usable
                            + " usable Sentinels. Not enough available Sentinels to reach the majority and authorize a failover");
        }
        call.reply()
                .status(
                        "OK "
                                + usable
                                + " usable Sentinels. Quorum and failover authorization can be reached");
    }

    private Map<String, Object> describeMaster(Roles roles) {
        Shard shard = shard(roles);
        Map<String, Object> fields = describe(roles.master(shard), name, "master");
        // Derive the flags from the leader's existence, not its reachability: Raft learns of a new
        // leader before the status reports mark that node as reachable.
        fields.put("flags", shard.leader() == null ? "s_down,o_down,master" : "master");
        fields.put("role-reported", "master");
        fields.put("config-epoch", shard.term());
        fields.put("num-slaves", 0);
        fields.put("num-other-sentinels", others(roles).size());
        fields.put("quorum", quorum(shard));
        return fields;
    }

    private static Map<String, Object> describe(Member member, String name, String role) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("name", name);
        fields.put("ip", member.address().host());
        fields.put("port", member.address().port());
        fields.put("runid", member.id());
        fields.put("flags", member.isReachable() ? role : "s_down," + role + ",disconnected");
        return fields;
    }

    /** Marks the caller as a Sentinel client, and returns whether it gave the right master name. */
    private boolean isNamed(Call call) {
        ClientSession.of(call).setSentinelClient(true);
        return Text.of(call.argument(2)).equals(name);
    }

    private Roles named(Call call) {
        if (!isNamed(call)) {
            throw new CommandException("ERR No such master with that name");
        }
        return new Roles(cluster.topology());
    }

    private static Shard shard(Roles roles) {
        return roles.topology().shards().getFirst();
    }

    private static int quorum(Shard shard) {
        return shard.assigned().size() / 2 + 1;
    }

    private static List<Member> others(Roles roles) {
        return roles.topology().members().stream()
                .filter(member -> !member.id().equals(roles.topology().self()))
                .toList();
    }

    private static void write(ReplyBuffer reply, Map<String, Object> fields) {
        reply.map(fields.size());
        fields.forEach((field, value) -> {
            reply.bulk(field);
            reply.bulk(value.toString());
        });
    }
}
