package dev.logkv.server.control.cluster;

import dev.logkv.server.control.Report;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.routing.Roles;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The replies from which clients of Redis Cluster learn where to send commands. */
final class TopologyReplies {
    private TopologyReplies() {}

    /** {@code CLUSTER SLOTS}, which lists only the replicas that can serve reads. */
    static void slots(ReplyBuffer reply, Roles roles) {
        reply.array(roles.topology().shards().size());
        for (Shard shard : roles.topology().shards()) {
            var nodes = new ArrayList<>(roles.replicasOf(roles.master(shard)));
            nodes.removeIf(member -> !Roles.isOnline(shard, member));
            nodes.addFirst(roles.master(shard));
            reply.array(2L + nodes.size());
            reply.integer(shard.firstSlot());
            reply.integer(shard.lastSlot());
            for (Member member : nodes) {
                reply.array(4);
                reply.bulk(member.address().host());
                reply.integer(member.address().port());
                reply.bulk(member.id());
                reply.map(0);
            }
        }
    }

    /** {@code CLUSTER SHARDS}. Unlike in Redis, a node can appear in several shards. */
    static void shards(ReplyBuffer reply, Roles roles) {
        reply.array(roles.topology().shards().size());
        for (Shard shard : roles.topology().shards()) {
            List<Member> replicas = roles.replicasOf(roles.master(shard));
            reply.map(2);
            reply.bulk("slots");
            reply.array(2);
            reply.integer(shard.firstSlot());
            reply.integer(shard.lastSlot());
            reply.bulk("nodes");
            reply.array(1L + replicas.size());
            shardNode(reply, shard, roles.master(shard), "master");
            replicas.forEach(member -> shardNode(reply, shard, member, "replica"));
        }
    }

    /** {@code CLUSTER NODES}. */
    static String nodes(Roles roles) {
        return roles.topology().members().stream()
                .map(member -> node(roles, member) + "\n")
                .collect(Collectors.joining());
    }

    /** Returns a line of {@code CLUSTER NODES}. The times of the last ping and pong are 0. */
    static String node(Roles roles, Member member) {
        NodeAddress address = member.address();
        Member master = roles.isMaster(member) ? null : roles.representedBy(member);
        return String.format(
                Locale.ROOT,
                "%s %s:%d@%d %s%s%s %s 0 0 %d %s%s",
                member.id(),
                address.host(),
                address.port(),
                address.raftPort(),
                member.id().equals(roles.topology().self()) ? "myself," : "",
                roles.isMaster(member) ? "master" : "slave",
                member.isReachable() ? "" : ",fail",
                master == null ? "-" : master.id(),
                epoch(roles, member),
                member.isReachable() ? "connected" : "disconnected",
                roles.shardsOf(member).stream()
                        .map(shard -> " " + shard.firstSlot() + "-" + shard.lastSlot())
                        .collect(Collectors.joining()));
    }

    /**
     * {@code CLUSTER INFO}. Shards fail independently, so the state is {@code ok} while any has a
     * leader, as in Redis without {@code cluster-require-full-coverage}.
     */
    static String info(Roles roles) {
        Topology topology = roles.topology();
        int served =
                topology.shards().stream()
                        .filter(shard -> shard.leader() != null)
                        .mapToInt(shard -> shard.lastSlot() - shard.firstSlot() + 1)
                        .sum();
        var report = new Report(new StringBuilder());
        report.add("cluster_state", served > 0 ? "ok" : "fail");
        report.add("cluster_slots_assigned", Topology.SLOTS);
        report.add("cluster_slots_ok", served);
        report.add("cluster_slots_pfail", 0);
        report.add("cluster_slots_fail", Topology.SLOTS - served);
        report.add("cluster_known_nodes", topology.members().size());
        report.add(
                "cluster_size", topology.shards().stream().map(roles::master).distinct().count());
        report.add("cluster_current_epoch", epoch(topology.shards()));
        report.add("cluster_my_epoch", epoch(roles, roles.self()));
        return report.text().toString();
    }

    private static void shardNode(ReplyBuffer reply, Shard shard, Member member, String role) {
        String host = member.address().host();
        reply.map(7);
        List.of("id", member.id(), "port").forEach(reply::bulk);
        reply.integer(member.address().port());
        List.of("ip", host, "endpoint", host, "role", role, "replication-offset")
                .forEach(reply::bulk);
        reply.integer(Roles.offset(shard, member));
        reply.bulk("health");
        reply.bulk(
                Roles.isOnline(shard, member)
                        ? "online"
                        : member.isReachable() ? "loading" : "fail");
    }

    /**
     * Returns a node's config epoch: the sum of the Raft terms of the shards that it is master of.
     * As in Redis, a replica reports its master's epoch.
     */
    private static long epoch(Roles roles, Member member) {
        return epoch(roles.shardsOf(roles.nearestMaster(member)));
    }

    private static long epoch(List<Shard> shards) {
        return shards.stream().mapToLong(Shard::term).sum();
    }
}
