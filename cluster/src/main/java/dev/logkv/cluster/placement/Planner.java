package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.RetryException;
import dev.logkv.server.spi.NodeAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next version of a placement. It has no effects, so a plan that loses the race for
 * its version is simply dropped. A refusal is an {@link IllegalStateException}. Not thread-safe.
 */
public final class Planner {
    static final int REPLICAS = 3;

    private final Placement current;
    private final Predicate<String> isReachable;
    private final List<Placement.Member> members;
    private final List<List<String>> replicas = new ArrayList<>();
    private final Map<String, String> settings;

    public Planner(Placement current, Predicate<String> isReachable) {
        this.current = current;
        this.isReachable = isReachable;
        members = new ArrayList<>(current.members());
        current.replicas().forEach(assigned -> replicas.add(new ArrayList<>(assigned)));
        settings = new HashMap<>(current.settings());
    }

    /** Returns the next version, or the current one if nothing was changed. */
    public Placement result() {
        boolean same =
                members.equals(current.members())
                        && replicas.equals(current.replicas())
                        && settings.equals(current.settings());
        return same
                ? current
                : new Placement(
                        current.cluster(), current.version() + 1, members, replicas, settings);
    }

    /** Adds a node. It takes over from a member at its address, which must have lost its disk. */
    public void join(String id, NodeAddress address) {
        if (current.member(id) != null) {
            return;
        }
        for (Placement.Member former : current.members()) {
            if (former.address().forNodes().equals(address.forNodes())
                    || former.address().forClients().equals(address.forClients())) {
                if (isReachable.test(former.id())) {
                    throw new RetryException(
                            "the member " + former + " has this address and is running");
                }
                members.remove(former);
                for (List<String> assigned : replicas) {
                    boolean hasIt = assigned.contains(id);
                    assigned.replaceAll(each -> each.equals(former.id()) && !hasIt ? id : each);
                    assigned.remove(former.id());
                }
            }
        }
        members.add(new Placement.Member(id, address, false));
        fill();
    }

    /** Assigns a member's replicas to others. */
    public void remove(String id) {
        Placement.Member member = current.member(id);
        if (member == null) {
            throw new IllegalStateException("no member has the id " + id);
        }
        members.set(members.indexOf(member), new Placement.Member(id, member.address(), true));
        replicas.forEach(assigned -> assigned.remove(id));
        fill();
        for (List<String> assigned : replicas) {
            if (2 * assigned.stream().filter(isReachable).count() <= assigned.size()) {
                throw new IllegalStateException(
                        "without "
                                + member
                                + ", a shard would have no majority of running nodes; first add a node, or remove those that are down");
            }
        }
    }

    /** Drops a leaving member that no shard counts on any more. */
    public void forget(String id) {
        members.removeIf(member -> member.id().equals(id) && member.isLeaving());
    }

    public void configure(String name, String value) {
        settings.put(name, value);
    }

    /** Moves one replica, or else one leader. Returns a description, or null if none must move. */
    public @Nullable String rebalance() {
        for (String id : active()) {
            if (!isReachable.test(id)) {
                throw new IllegalStateException(
                        current.name(id)
                                + " is unreachable; start it or remove it before rebalancing");
            }
        }
        String move = moveReplica();
        return move != null ? move : moveLeader();
    }

    /** Gives every shard as many replicas as possible, on the least loaded running members. */
    private void fill() {
        boolean added = false;
        for (List<String> assigned : replicas) {
            List<String> candidates =
                    active().stream()
                            .filter(id -> !assigned.contains(id))
                            .sorted(
                                    Comparator.comparing(
                                                    (String id) ->
                                                            current.member(id) != null
                                                                    && !isReachable.test(id))
                                            .thenComparingLong(this::replicaCount))
                            .limit(REPLICAS - assigned.size())
                            .toList();
            added |= assigned.addAll(candidates);
        }
        while (added && moveLeader() != null) {
            // Unlike a replica, a leader moves without copying data.
        }
    }

    private @Nullable String moveReplica() {
        List<String> byLoad =
                active().stream().sorted(Comparator.comparingLong(this::replicaCount)).toList();
        String from = byLoad.getLast();
        String to = byLoad.getFirst();
        if (replicaCount(from) - replicaCount(to) <= 1) {
            return null;
        }
        // Among the shards that can move, prefer one that then has a leader on an idle member.
        boolean movesLeader = leaderCount(from) > leaderCount(to) + 1;
        int shard =
                IntStream.range(0, replicas.size())
                        .filter(
                                i ->
                                        replicas.get(i).contains(from)
                                                && !replicas.get(i).contains(to))
                        .boxed()
                        .min(
                                Comparator.comparing(
                                        i ->
                                                replicas.get(i).getFirst().equals(from)
                                                        != movesLeader))
                        .orElseThrow();
        replicas.get(shard).replaceAll(id -> id.equals(from) ? to : id);
        return "moving a replica of shard "
                + shard
                + " from "
                + current.name(from)
                + " to "
                + current.name(to);
    }

    /**
     * Makes the last move of a shortest chain that passes one leadership from a member to another
     * with at least two fewer. The rest of the chain follows in later calls.
     */
    private @Nullable String moveLeader() {
        List<String> byLoad =
                active().stream()
                        .sorted(Comparator.comparingLong(this::leaderCount).reversed())
                        .toList();
        for (String busy : byLoad) {
            var visited = new HashSet<>(Set.of(busy));
            var queue = new ArrayDeque<>(List.of(busy));
            while (!queue.isEmpty()) {
                String from = queue.remove();
                for (int shard = 0; shard < replicas.size(); shard++) {
                    List<String> assigned = replicas.get(shard);
                    for (String to : assigned) {
                        if (!assigned.getFirst().equals(from) || !visited.add(to)) {
                            continue;
                        }
                        if (leaderCount(to) + 2 <= leaderCount(busy)) {
                            Collections.swap(assigned, 0, assigned.indexOf(to));
                            return "moving the leader of shard "
                                    + shard
                                    + " from "
                                    + current.name(from)
                                    + " to "
                                    + current.name(to);
                        }
                        queue.add(to);
                    }
                }
            }
        }
        return null;
    }

    private List<String> active() {
        return members.stream()
                .filter(member -> !member.isLeaving())
                .map(Placement.Member::id)
                .toList();
    }

    private long replicaCount(String id) {
        return replicas.stream().filter(assigned -> assigned.contains(id)).count();
    }

    private long leaderCount(String id) {
        return replicas.stream().filter(assigned -> assigned.indexOf(id) == 0).count();
    }
}
