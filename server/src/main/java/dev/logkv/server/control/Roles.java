package dev.logkv.server.control;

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
 * A topology in the terms of Redis Cluster, where each slot has a master, and a node is either a
 * master or the replica of one.
 *
 * <p>A node is a master if it leads any shard. All others are replicas, even those without data,
 * because clients send commands such as {@code DBSIZE} to every master. A shard without a leader
 * gets a stand-in, because clients refuse to start, or fail commands at once, if a slot has no
 * master.
 */
final class Roles {
    private final Topology topology;
    private final Map<String, Member> members = new HashMap<>();

    /** By shard. */
    private final List<Member> masters = new ArrayList<>();

    Roles(Topology topology) {
        this.topology = topology;
        topology.members().forEach(member -> members.put(member.id(), member));
        for (Shard shard : topology.shards()) {
            Member leader = members.get(shard.leader());
            masters.add(leader == null ? standIn(shard) : leader);
        }
    }

    Topology topology() {
        return topology;
    }

    Member self() {
        // A node that was just removed is no longer listed.
        return members.getOrDefault(topology.self(), topology.members().getFirst());
    }

    /** Returns the node to which clients should send a shard's commands. */
    Member master(Shard shard) {
        return masters.get(shard.index());
    }

    /** Returns the other nodes that have or should have a replica of a shard. */
    List<Member> replicas(Shard shard) {
        return shard.copies().stream()
                .map(copy -> members.get(copy.member()))
                .filter(member -> member != null && !member.equals(master(shard)))
                .toList();
    }

    /** Returns the shards of which a node is the master. */
    List<Shard> shardsOf(Member member) {
        return topology.shards().stream().filter(shard -> master(shard).equals(member)).toList();
    }

    /** Returns the master of a node's first shard, or else of shard 0; null for a master. */
    @Nullable Member masterOf(Member member) {
        return masters.contains(member)
                ? null
                : topology.shards().stream()
                        .filter(shard -> copy(shard, member) != null)
                        .map(this::master)
                        .findFirst()
                        .orElse(masters.getFirst());
    }

    /** Returns the nodes that are presented as the replicas of a node. */
    List<Member> replicasOf(Member master) {
        return topology.members().stream().filter(other -> master.equals(masterOf(other))).toList();
    }

    /** Returns the sum of a node's applied log indexes. Lettuce reads from no replica with 0. */
    long offset(Member member) {
        return topology.shards().stream().mapToLong(shard -> offset(shard, member)).sum();
    }

    static long offset(Shard shard, Member member) {
        Copy copy = copy(shard, member);
        return copy == null ? 0 : Math.max(0, copy.appliedIndex());
    }

    /** Returns whether a node has a shard's data, votes, and is reachable. */
    static boolean isOnline(Shard shard, Member member) {
        return member.isReachable()
                && (hasRole(shard, member, Role.FOLLOWER) || hasRole(shard, member, Role.LEADER));
    }

    /** Returns whether a node has replicas, and all are online. */
    boolean isOnline(Member member) {
        List<Shard> held =
                topology.shards().stream().filter(shard -> copy(shard, member) != null).toList();
        return !held.isEmpty() && held.stream().allMatch(shard -> isOnline(shard, member));
    }

    /**
     * With a reachable majority an election is under way, and a follower holds commands until it
     * ends. Without one, a leader can only be among the nodes that this one cannot reach.
     */
    private Member standIn(Shard shard) {
        List<Member> assigned =
                shard.assigned().stream().map(members::get).filter(Objects::nonNull).toList();
        boolean hasMajority =
                2 * assigned.stream().filter(Member::isReachable).count() > assigned.size();
        return assigned.stream()
                .filter(member -> member.isReachable() == hasMajority)
                .min(Comparator.comparing(member -> !hasRole(shard, member, Role.FOLLOWER)))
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
