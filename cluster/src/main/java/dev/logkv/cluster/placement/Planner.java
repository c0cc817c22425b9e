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
 * Computes the next version of a placement. Planning has no side effects, so a plan can be
 * discarded if another change commits first. A change that is not allowed throws an {@link
 * IllegalStateException}. Not thread-safe.
 */
public final class Planner {
    static final int REPLICAS = 3;

    /**
     * The size added to each replica's data when computing a member's load, so that nearly empty
     * replicas are balanced by count.
     */
    private static final long REPLICA_BYTES = 16 << 20;

    /**
     * A replica moves only if the loads of the two members differ by more than this multiple of its
     * size. The margin allows for errors in the size estimates.
     */
    private static final double GAP_FACTOR = 1.25;

    /**
     * How far a recovery of shard 0 advances the version. The lost replicas may have committed
     * newer versions, whose numbers must not be reused.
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
     * @param voters returns a shard's current voters, or an empty list if it has no leader
     */
    public Planner(
            Placement current, Predicate<String> isReachable, IntFunction<List<String>> voters) {
        this.current = current;
        // A node that is not a member yet is joining, and counts as reachable.
        this.isReachable = id -> current.member(id) == null || isReachable.test(id);
        this.voters = voters;
        members = new ArrayList<>(current.members());
        current.replicas().forEach(assigned -> replicas.add(new ArrayList<>(assigned)));
        settings = new HashMap<>(current.settings());
    }

    /**
     * Returns the next version, or the current one if nothing was changed. Throws if the plan takes
     * a member from a shard that lacks a reachable majority before or after the change.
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
     * Adds a node. If a member has the same address, it has presumably lost its disk, and the new
     * node takes over its replicas. The old member is only marked as leaving, so it can still vote
     * if it returns before the replacement is complete.
     */
    public void join(String id, NodeAddress address, String zone) {
        if (current.member(id) == null) {
            displace(id, address);
            members.add(new Placement.Member(id, address, false));
            setZone(id, zone);
            fill();
        }
    }

    /** Marks a member as leaving, and assigns its replicas to other members. */
    public void remove(String id) {
        setLeaving(id, true);
        replicas.forEach(assigned -> assigned.remove(id));
        fill();
    }

    /**
     * Cancels a member's removal. The member gets back each shard in which it still votes and its
     * replacement does not vote yet.
     */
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
     * Reassigns the replicas of one lost member to other members, unless some replica is still
     * being copied. The lost node remains a member. Returns a description, or null if nothing can
     * be done.
     *
     * @param roomBytes returns a member's free space. A member without room for a shard is skipped,
     *     because a full disk would stop writes to its shards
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
                                .filter(id ->
                                        roomBytes.applyAsLong(id) - taken.getOrDefault(id, 0L)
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
     * Records a split: the parent shard now ends at {@code lastSlot}, and a new shard on the same
     * members gets the remaining slots. Must be called at most once per planner.
     *
     * @param leader the parent's leader, which becomes the preferred leader of both shards; or null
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

    /** Returns the original placement, without the planned changes. */
    public Placement current() {
        return current;
    }

    /**
     * Sets the function that gives each shard's live bytes, so that replicas are balanced by size.
     */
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

    /** Removes a leaving member from the placement. The member must no longer vote in any shard. */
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

    /**
     * Transfers to node {@code id} the replicas of any other member with the same address, and
     * marks that member as leaving. Throws if that member is reachable.
     */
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

    /**
     * Returns the best member to add to a shard. Prefers reachable members, then zones with the
     * fewest replicas of the shard, then the lowest load.
     */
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

    /**
     * Counts the assigned members in the zone of {@code id}, excluding {@code id} and {@code
     * except}.
     */
    private long neighbors(String id, List<String> assigned, @Nullable String except) {
        String zone = settings.get(Placement.ZONE_PREFIX + id);
        return assigned.stream()
                .filter(other -> !other.equals(id) && !other.equals(except))
                .filter(other ->
                        zone != null && zone.equals(settings.get(Placement.ZONE_PREFIX + other)))
                .count();
    }

    /**
     * Assigns members to each shard until it has {@link #REPLICAS} replicas or no candidate is
     * left.
     */
    private void fill() {
        boolean added = false;
        for (List<String> assigned : replicas) {
            for (int count = assigned.size(); count < REPLICAS; count++) {
                added |= candidate(assigned, null).map(assigned::add).orElse(false);
            }
        }
        while (added && moveLeader() != null) {
            // Balance the leaders completely, since moving a leader copies no data.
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

    /**
     * Returns a shard whose replica can move between two members to even out their load. Prefers a
     * shard that {@code from} leads if that also evens out their leader counts, and otherwise a
     * shard that it does not lead.
     */
    private Optional<Integer> movable(String from, String to) {
        long gap = load(from) - load(to);
        boolean movesLeader = leaderCount(from) > leaderCount(to) + 1;
        return IntStream.range(0, replicas.size())
                .filter(shard -> gap > GAP_FACTOR * weight(shard))
                .filter(shard -> mayMove(replicas.get(shard), from, to))
                .boxed()
                .min(
                        Comparator.comparing(shard ->
                                replicas.get(shard).getFirst().equals(from) != movesLeader));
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
     * Changes one preferred leader to even out the leader counts. Returns a description, or null if
     * no change helps.
     *
     * <p>The goal is to shift one leadership from a busy member A to a member C that leads at least
     * two fewer shards. If C has no replica of a shard that A leads, this takes a chain, such as A
     * to B and B to C. This method finds a shortest chain and makes only its last move; later calls
     * make the other moves.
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
