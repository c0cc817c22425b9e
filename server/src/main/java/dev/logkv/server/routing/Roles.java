package dev.logkv.server.routing;

import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Presents a topology as Redis Cluster roles. Raft elects a leader per shard, but Redis clients
 * expect each node to be either a master or the replica of one master.
 *
 * <p>A node is a master if it leads any shard. Another node is the replica of a master only if it
 * has all of that master's shards, because clients scan a replica in place of its master. The
 * remaining nodes are replicas without a master, which clients do not use; as masters without
 * slots, they would get commands such as {@code FLUSHALL}. A shard without a leader gets a stand-in
 * master, because clients refuse to start, or fail commands at once, if a slot has no master.
 */
public final class Roles {
    private final Topology topology;
    private final Map<String, Member> members = new HashMap<>();

    /** The master of each shard, by shard index. */
    private final List<Member> masters = new ArrayList<>();

    public Roles(Topology topology) {
        this.topology = topology;
        topology.members().forEach(member -> members.put(member.id(), member));
        for (Shard shard : topology.shards()) {
            Member leader = members.get(shard.leader());
            masters.add(leader == null ? standIn(shard) : leader);
        }
    }

    public Topology topology() {
        return topology;
    }

    public Member self() {
        // Fall back to the first member if this node has just been removed from the cluster.
        return members.getOrDefault(topology.self(), topology.members().getFirst());
    }

    /** Returns the node to which clients should send a shard's commands. */
    public Member master(Shard shard) {
        return masters.get(shard.index());
    }

    public boolean isMaster(Member member) {
        return masters.contains(member);
    }

    /** Returns the shards of which a node is the master. */
    public List<Shard> shardsOf(Member member) {
        return topology.shards().stream().filter(shard -> master(shard).equals(member)).toList();
    }

    /** Returns the node itself if it is a master, else the master whose replica it is, or null. */
    public @Nullable Member representedBy(Member member) {
        if (isMaster(member)) {
            return member;
        }
        List<Member> covered =
                masters.stream()
                        .distinct()
                        .filter(master ->
                                shardsOf(master).stream()
                                        .allMatch(shard -> copy(shard, member) != null))
                        .toList();
        // Choose by member index, which spreads replicas over masters identically on every node.
        return covered.isEmpty()
                ? null
                : covered.get(topology.members().indexOf(member) % covered.size());
    }

    /**
     * Returns {@link #representedBy} if that is not null. Otherwise returns the master of the
     * node's first shard, or of shard 0 if the node has no shard.
     */
    public Member nearestMaster(Member member) {
        Member represented = representedBy(member);
        return represented != null
                ? represented
                : topology.shards().stream()
                        .filter(shard -> copy(shard, member) != null)
                        .map(this::master)
                        .findFirst()
                        .orElse(masters.getFirst());
    }

    /** Returns the nodes that are presented as the replicas of a node. */
    public List<Member> replicasOf(Member master) {
        return topology.members().stream()
                .filter(other -> !isMaster(other) && master.equals(representedBy(other)))
                .toList();
    }

    /**
     * Returns a node's replication offset: the sum of its applied log indexes. The Lettuce client
     * does not read from a replica whose offset is 0.
     */
    public long offset(Member member) {
        return topology.shards().stream().mapToLong(shard -> offset(shard, member)).sum();
    }

    public static long offset(Shard shard, Member member) {
        Copy copy = copy(shard, member);
        return copy == null ? 0 : Math.max(0, copy.appliedIndex());
    }

    /** Returns whether a node has a shard's data, votes, and is reachable. */
    public static boolean isOnline(Shard shard, Member member) {
        return member.isReachable()
                && (hasRole(shard, member, Role.FOLLOWER) || hasRole(shard, member, Role.LEADER));
    }

    /** Returns whether a node hosts at least one shard, and is online for every shard it hosts. */
    public boolean isOnline(Member member) {
        List<Shard> held =
                topology.shards().stream().filter(shard -> copy(shard, member) != null).toList();
        return !held.isEmpty() && held.stream().allMatch(shard -> isOnline(shard, member));
    }

    /**
     * Chooses the node to present as the master of a shard without a known leader. If a majority is
     * reachable, an election is under way, so this picks a reachable follower, which holds commands
     * until the election ends. Otherwise it picks an unreachable node, since any leader must be
     * among the unreachable majority.
     *
     * <p>This node picks itself last. It may have lost only its own link to the leader, in which
     * case another follower can redirect clients to that leader.
     */
    private Member standIn(Shard shard) {
        List<Member> assigned =
                shard.assigned().stream().map(members::get).filter(Objects::nonNull).toList();
        boolean hasMajority =
                2 * assigned.stream().filter(Member::isReachable).count() > assigned.size();
        return assigned.stream()
                .filter(member -> member.isReachable() == hasMajority)
                .min(
                        Comparator.comparing((Member member) -> member.id().equals(topology.self()))
                                .thenComparing(member -> !hasRole(shard, member, Role.FOLLOWER)))
                .orElseGet(this::self);
    }

    private static boolean hasRole(Shard shard, Member member, Role role) {
        Copy copy = copy(shard, member);
        return copy != null && copy.role() == role;
    }

    private static @Nullable Copy copy(Shard shard, Member member) {
        return shard.copies().stream()
                .filter(copy -> copy.member().equals(member.id()))
                .findAny()
                .orElse(null);
    }
}
