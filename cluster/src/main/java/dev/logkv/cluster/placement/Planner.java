package dev.logkv.cluster.placement;

import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.SlotRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next version of a placement. It has no effects, so a plan that loses the race for
 * its version is simply dropped. A refusal is an {@link IllegalStateException}. Not thread-safe.
 */
public final class Planner {
    static final int REPLICAS = 3;

    /**
     * What a replica weighs apart from its data, so that small shards are spread by their number.
     */
    private static final long REPLICA_BYTES = 16 << 20;

    /** A move must close a gap of this many times the replica's weight; sizes are estimates. */
    private static final double GAP_FACTOR = 1.25;

    /**
     * A recovery skips these versions, of which the lost replicas of shard 0 may have used some.
     */
    private static final long SKIPPED_VERSIONS = 1_000_000;

    private final Placement current;
    private final Predicate<String> isReachable;
    private final IntFunction<List<String>> voters;
    private final List<Placement.Member> members;
    private final List<List<String>> replicas = new ArrayList<>();
    private final Map<String, String> settings;
    private IntToLongFunction liveBytes = _ -> 0;
    private int recovered = -1;

    /** Creates a planner for a cluster whose assigned members all vote. */
    public Planner(Placement current, Predicate<String> isReachable) {
        this(current, isReachable, current.replicas()::get);
    }

    /**
     * Creates a planner.
     *
     * @param voters returns those of a shard, or none if it has no leader
     */
    public Planner(
            Placement current, Predicate<String> isReachable, IntFunction<List<String>> voters) {
        this.current = current;
        this.isReachable = id -> current.member(id) == null || isReachable.test(id); // or it joins
        this.voters = voters;
        members = new ArrayList<>(current.members());
        current.replicas().forEach(assigned -> replicas.add(new ArrayList<>(assigned)));
        settings = new HashMap<>(current.settings());
    }

    /**
     * Returns the next version, or the current one if nothing was changed. Every change passes the
     * same check here: a shard gives up a member only while it has a working majority, and only if
     * it will have one afterwards.
     */
    public Placement result() {
        for (int shard = 0; shard < current.replicas().size(); shard++) {
            for (String id : current.replicas().get(shard)) {
                if (shard != recovered && !replicas.get(shard).contains(id)) {
                    checkCanSpare(shard, id);
                }
            }
        }
        boolean same =
                members.equals(current.members())
                        && replicas.equals(current.replicas())
                        && settings.equals(current.settings());
        return same
                ? current
                : new Placement(current.cluster(), nextVersion(), members, replicas, settings);
    }

    /**
     * Adds a node. It takes over from a member at its address, which seems to have lost its disk.
     * That one only begins to leave, so it can still vote if it returns before it was replaced.
     */
    public void join(String id, NodeAddress address, String zone) {
        if (current.member(id) == null) {
            displace(id, address);
            members.add(new Placement.Member(id, address, false));
            setZone(id, zone);
            fill();
        }
    }

    /** Assigns a member's replicas to others. */
    public void remove(String id) {
        setLeaving(id, true);
        replicas.forEach(assigned -> assigned.remove(id));
        fill();
    }

    /** Keeps a leaving member. It gets back the replicas whose successors do not vote yet. */
    public void cancelRemoval(String id) {
        if (!existing(id).isLeaving()) {
            return;
        }
        displace(id, existing(id).address());
        setLeaving(id, false);
        for (int shard = 0; shard < replicas.size(); shard++) {
            List<String> assigned = replicas.get(shard);
            List<String> voting = voters.apply(shard);
            if (voting.contains(id) && !assigned.contains(id)) {
                assigned.stream()
                        .filter(each -> !voting.contains(each))
                        .findFirst()
                        .ifPresent(assigned::remove);
                if (assigned.size() < REPLICAS) {
                    assigned.add(id);
                }
            }
        }
        fill();
    }

    /**
     * Gives the replicas of one lost member to spare ones, unless replicas are still being copied.
     * It remains a member. Returns a description, or null if nothing can be done.
     *
     * @param roomBytes how much more a member can store. A full one would stop its shards' writes
     */
    public @Nullable String repair(
            Predicate<String> isLost,
            ToLongFunction<String> roomBytes,
            IntToLongFunction shardBytes) {
        if (IntStream.range(0, replicas.size()).anyMatch(this::isCopying)) {
            return null;
        }
        for (String lost : active().stream().filter(isLost).toList()) {
            var repaired = new ArrayList<Integer>();
            var taken = new HashMap<String, Long>();
            for (int shard = 0; shard < replicas.size(); shard++) {
                List<String> assigned = replicas.get(shard);
                long bytes = shardBytes.applyAsLong(shard);
                Optional<String> spare =
                        candidates(assigned, lost)
                                .filter(isReachable)
                                .filter(
                                        id ->
                                                roomBytes.applyAsLong(id)
                                                                - taken.getOrDefault(id, 0L)
                                                        > bytes)
                                .findFirst();
                if (assigned.contains(lost)
                        && spare.isPresent()
                        && hasMajority(voters.apply(shard))) {
                    assigned.remove(lost);
                    assigned.add(spare.get());
                    taken.merge(spare.get(), bytes, Long::sum);
                    repaired.add(shard);
                }
            }
            if (!repaired.isEmpty()) {
                return current.name(lost)
                        + " is not responding; spare nodes take over its replicas of the shards "
                        + repaired;
            }
        }
        return null;
    }

    /**
     * Adds the shard that has the slots after a parent's new last one, on the same members. A plan
     * has at most one such change.
     *
     * @param leader the parent's, which then leads both; or null
     */
    public void recordSplit(int parent, int lastSlot, @Nullable String leader) {
        var slots =
                new ArrayList<>(
                        IntStream.range(0, replicas.size()).mapToObj(current::slots).toList());
        SlotRange old = slots.get(parent);
        if (!old.contains(lastSlot) || lastSlot == old.last()) {
            return;
        }
        slots.set(parent, new SlotRange(old.first(), lastSlot));
        slots.add(new SlotRange(lastSlot + 1, old.last()));
        settings.putAll(Placement.settingsOf(slots));
        settings.put(Placement.GENERATION_PREFIX + replicas.size(), Long.toString(nextVersion()));
        settings.put(
                Placement.PARENT_PREFIX + replicas.size(),
                Integer.toString(current.shard(parent).generation()));
        List<String> assigned = replicas.get(parent);
        Collections.swap(assigned, 0, Math.max(0, assigned.indexOf(leader)));
        replicas.add(new ArrayList<>(assigned));
    }

    /** Gives a shard a new Raft group, which starts from one replica. */
    public void recover(int shard, String survivor) {
        recovered = shard;
        settings.remove(Placement.PARENT_PREFIX + shard);
        settings.put(Placement.GENERATION_PREFIX + shard, Long.toString(nextVersion()));
        settings.put(Placement.SURVIVOR_PREFIX + shard, survivor);
        setLeaving(survivor, false);
        var assigned = new ArrayList<>(List.of(survivor));
        replicas.set(shard, assigned);
        for (int count = 1; count < REPLICAS; count++) {
            candidate(assigned, null).ifPresent(assigned::add);
        }
    }

    /** Returns the placement from which it plans. */
    public Placement current() {
        return current;
    }

    /** Sets the live data of each shard, by which replicas are spread. */
    public Planner weighing(IntToLongFunction bytes) {
        liveBytes = bytes;
        return this;
    }

    /** Makes a member the preferred leader of a shard. */
    public void preferLeader(int shard, String id) {
        if (shard < 0 || shard >= replicas.size()) {
            throw new IllegalStateException("the cluster has no shard " + shard);
        }
        List<String> assigned = replicas.get(shard);
        if (!assigned.contains(id) || !isReachable.test(id)) {
            throw new IllegalStateException(
                    existing(id) + " has no running replica of shard " + shard);
        }
        Collections.swap(assigned, 0, assigned.indexOf(id));
        settings.put(Placement.PREFERS_LEADER, "yes");
    }

    /** Records a member's zone, unless it is empty. */
    public void setZone(String id, String zone) {
        if (!zone.isEmpty()) {
            settings.put(Placement.ZONE_PREFIX + id, zone);
        }
    }

    /** Drops a leaving member that no shard counts on any more. */
    public void forget(String id) {
        members.removeIf(member -> member.id().equals(id) && member.isLeaving());
        if (members.stream().noneMatch(member -> member.id().equals(id))) {
            settings.remove(Placement.ZONE_PREFIX + id);
        }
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
        String move = separateZones();
        move = move != null ? move : moveReplica();
        return move != null ? move : moveLeader();
    }

    private long nextVersion() {
        return current.version() + (recovered == 0 ? SKIPPED_VERSIONS : 1);
    }

    private void checkCanSpare(int shard, String id) {
        if (!hasMajority(replicas.get(shard))) {
            throw new IllegalStateException(
                    "without "
                            + current.name(id)
                            + ", a shard would have no majority of running nodes; first add a node, or remove those that are down");
        }
        if (!hasMajority(voters.apply(shard))) {
            throw new IllegalStateException(
                    "shard "
                            + shard
                            + " has no majority now, and may need the vote of "
                            + current.name(id)
                            + "; restart the shard's nodes with their existing directories");
        }
    }

    private boolean hasMajority(List<String> ids) {
        long working =
                members.stream()
                        .map(Placement.Member::id)
                        .filter(ids::contains)
                        .filter(isReachable)
                        .count();
        return 2 * working > ids.size();
    }

    private boolean isCopying(int shard) {
        List<String> voting = voters.apply(shard);
        return !voting.isEmpty()
                && replicas.get(shard).stream()
                        .anyMatch(id -> isReachable.test(id) && !voting.contains(id));
    }

    /** Gives a node the replicas of the other members at its address, which must be down. */
    private void displace(String id, NodeAddress address) {
        for (Placement.Member former : current.members()) {
            boolean collides =
                    former.address().forNodes().equals(address.forNodes())
                            || former.address().forClients().equals(address.forClients());
            if (!collides || former.id().equals(id)) {
                continue;
            }
            if (isReachable.test(former.id())) {
                throw new IllegalStateException(
                        "the member " + former + " has this address and is running");
            }
            setLeaving(former.id(), true);
            for (List<String> assigned : replicas) {
                boolean hasIt = assigned.contains(id);
                assigned.replaceAll(each -> each.equals(former.id()) && !hasIt ? id : each);
                assigned.remove(former.id());
            }
        }
    }

    private Placement.Member existing(String id) {
        Placement.Member member = current.member(id);
        if (member == null) {
            throw new IllegalStateException("no member has the id " + id);
        }
        return member;
    }

    private void setLeaving(String id, boolean isLeaving) {
        var changed = new Placement.Member(id, existing(id).address(), isLeaving);
        members.replaceAll(member -> member.id().equals(id) ? changed : member);
    }

    /** Returns the best member to add to a shard: a running one, in another zone, and idle. */
    private Optional<String> candidate(List<String> assigned, @Nullable String replaced) {
        return candidates(assigned, replaced).findFirst();
    }

    private Stream<String> candidates(List<String> assigned, @Nullable String replaced) {
        return active().stream()
                .filter(id -> !assigned.contains(id))
                .sorted(
                        Comparator.comparing((String id) -> !isReachable.test(id))
                                .thenComparingLong(id -> neighbors(id, assigned, replaced))
                                .thenComparingLong(this::load));
    }

    /** Returns how many other assigned members, apart from one, are in a member's zone. */
    private long neighbors(String id, List<String> assigned, @Nullable String except) {
        String zone = settings.get(Placement.ZONE_PREFIX + id);
        return assigned.stream()
                .filter(other -> !other.equals(id) && !other.equals(except))
                .filter(
                        other ->
                                zone != null
                                        && zone.equals(settings.get(Placement.ZONE_PREFIX + other)))
                .count();
    }

    /** Gives every shard as many replicas as possible. */
    private void fill() {
        boolean added = false;
        for (List<String> assigned : replicas) {
            for (int count = assigned.size(); count < REPLICAS; count++) {
                added |= candidate(assigned, null).map(assigned::add).orElse(false);
            }
        }
        while (added && moveLeader() != null) {
            // Unlike a replica, a leader moves without copying data.
        }
    }

    private @Nullable String separateZones() {
        for (int shard = 0; shard < replicas.size(); shard++) {
            List<String> assigned = replicas.get(shard);
            for (String from : byLoad().reversed()) {
                String to = assigned.contains(from) ? candidate(assigned, from).orElse(null) : null;
                if (to != null && neighbors(to, assigned, from) < neighbors(from, assigned, null)) {
                    return move(shard, from, to);
                }
            }
        }
        return null;
    }

    private @Nullable String moveReplica() {
        List<String> byLoad = byLoad();
        for (String from : byLoad.reversed()) {
            for (String to : byLoad) {

                Optional<Integer> shard = movable(from, to);
                if (shard.isPresent()) {
                    return move(shard.get(), from, to);
                }
            }
        }
        return null;
    }

    /** Among the shards that can move, prefers one that then has a leader on an idle member. */
    private Optional<Integer> movable(String from, String to) {
        long gap = load(from) - load(to);
        boolean movesLeader = leaderCount(from) > leaderCount(to) + 1;
        return IntStream.range(0, replicas.size())
                .filter(shard -> gap > GAP_FACTOR * weight(shard))
                .filter(shard -> mayMove(replicas.get(shard), from, to))
                .boxed()
                .min(
                        Comparator.comparing(
                                shard ->
                                        replicas.get(shard).getFirst().equals(from)
                                                != movesLeader));
    }

    private boolean mayMove(List<String> assigned, String from, String to) {
        return assigned.contains(from)
                && !assigned.contains(to)
                && neighbors(to, assigned, from) <= neighbors(from, assigned, null);
    }

    private List<String> byLoad() {
        return active().stream().sorted(Comparator.comparingLong(this::load)).toList();
    }

    private String move(int shard, String from, String to) {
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

    private long load(String id) {
        return IntStream.range(0, replicas.size())
                .filter(shard -> replicas.get(shard).contains(id))
                .mapToLong(this::weight)
                .sum();
    }

    private long weight(int shard) {
        return REPLICA_BYTES + liveBytes.applyAsLong(shard);
    }

    private long leaderCount(String id) {
        return replicas.stream().filter(assigned -> assigned.indexOf(id) == 0).count();
    }
}
