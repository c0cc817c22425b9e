package dev.logkv.server.control;

import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.routing.Roles;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A server's place in Redis's model of replication, as {@link Roles} defines it.
 *
 * @param master null if the server is a master
 * @param isLinked whether a replica follows its master
 */
public record Replication(
        @Nullable NodeAddress master, boolean isLinked, long offset, List<Follower> replicas) {
    private static final Replication STANDALONE = new Replication(null, false, 0, List.of());

    public record Follower(NodeAddress address, long offset) {}

    public static Replication of(Deployment deployment) {
        Cluster cluster = deployment.cluster();
        if (cluster == null) {
            return STANDALONE;
        }
        var roles = new Roles(cluster.topology());
        Member self = roles.self();
        Shard first = roles.topology().shards().getFirst();
        if (!deployment.redirects() && !roles.topology().self().equals(first.leader())) {
            // Sentinel clients trust ROLE to identify the leader. Report any other node as a
            // replica, even if Roles lists it as the master of a leaderless shard.
            return new Replication(
                    roles.master(first).address(),
                    first.leader() != null && roles.isOnline(self),
                    roles.offset(self),
                    List.of());
        }
        Member master = roles.isMaster(self) ? null : roles.nearestMaster(self);
        return new Replication(
                master == null ? null : master.address(),
                master != null
                        && master.isReachable()
                        && roles.shardsOf(master).stream().allMatch(shard -> shard.leader() != null)
                        && roles.representedBy(self) != null
                        && roles.isOnline(self),
                roles.offset(self),
                roles.replicasOf(self).stream()
                        .filter(roles::isOnline)
                        .map(member -> new Follower(member.address(), roles.offset(member)))
                        .toList());
    }

    /** Returns the mode that {@code HELLO} and {@code INFO} report. */
    public static String mode(Deployment deployment) {
        return deployment.redirects() ? "cluster" : "standalone";
    }

    /** Writes the reply to {@code ROLE}. */
    public void writeRole(ReplyBuffer reply) {
        if (master != null) {
            reply.array(5);
            reply.bulk("slave");
            reply.bulk(master.host());
            reply.integer(master.port());
            reply.bulk(isLinked ? "connected" : "connect");
            reply.integer(offset);
            return;
        }
        reply.array(3);
        reply.bulk("master");
        reply.integer(offset);
        reply.array(replicas.size());
        for (Follower replica : replicas) {
            reply.array(3);
            reply.bulk(replica.address().host());
            reply.bulk(Integer.toString(replica.address().port()));
            reply.bulk(Long.toString(replica.offset()));
        }
    }

    /** Writes the replication section of {@code INFO}. */
    public void writeInfo(Report report) {
        report.add("role", master == null ? "master" : "slave");
        if (master != null) {
            report.add("master_host", master.host());
            report.add("master_port", master.port());
            report.add("master_link_status", isLinked ? "up" : "down");
            report.add("slave_repl_offset", offset);
        }
        report.add("connected_slaves", replicas.size());
        for (int i = 0; i < replicas.size(); i++) {
            Follower replica = replicas.get(i);
            report.add(
                    "slave" + i,
                    String.format(
                            Locale.ROOT,
                            "ip=%s,port=%d,state=online,offset=%d,lag=0",
                            replica.address().host(),
                            replica.address().port(),
                            replica.offset()));
        }
        report.add("master_repl_offset", offset);
    }
}
