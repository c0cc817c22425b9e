package dev.logkv.server.health;

import dev.logkv.server.health.Warning.Kind;
import dev.logkv.server.spi.BackupState;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What is wrong with a cluster, as one node knows it. Immutable. */
public final class Diagnosis {
    /** The number of replicas that a shard has if there are enough nodes. */
    public static final int REPLICAS = 3;

    /** The clock offset that causes a warning: half the offset at which a node stops leading. */
    private static final long CLOCK_OFFSET_MILLIS_MAX = 1_000;

    private static final long HEADROOM_BYTES_MIN = 1L << 30;
    private static final int SHARDS_NAMED = 8;

    /**
     * The shard size above which a split is advised. Copying it takes about 10 minutes at 1 Gbit/s.
     */
    private static final long SHARD_GIB_MAX = 64;

    /** The summary of the warnings. */
    public enum Verdict {
        /** The cluster can lose any single node without an outage. */
        HEALTHY,
        /** All shards have a leader, but there are warnings. */
        DEGRADED,
        /** A shard has no leader. */
        UNAVAILABLE;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Map<String, Member> members = new HashMap<>();
    private final List<Shard> shards;
    private final long medianOffsetMillis;
    private final List<Warning> warnings = new ArrayList<>();

    public Diagnosis(Topology topology) {
        this(topology.members(), topology.shards());
    }

    public Diagnosis(List<Member> members, List<Shard> shards) {
        this.shards = shards;
        members.forEach(member -> this.members.put(member.id(), member));
        long[] offsets =
                members.stream()
                        .filter(Member::isReachable)
                        .mapToLong(Member::clockOffsetMillis)
                        .sorted()
                        .toArray();
        medianOffsetMillis = offsets.length == 0 ? 0 : offsets[(offsets.length - 1) / 2];

        checkShards(
                Kind.LEADER,
                shard -> shard.leader() == null,
                "no leader (an election needs a majority of the replicas)");
        members.forEach(this::checkMember);
        checkShards(
                Kind.REPLICAS,
                shard -> shard.leader() != null && !hasAllReplicas(shard),
                "fewer than three working replicas, so one more failure interrupts service"
                        + (members.size() < REPLICAS
                                ? " (add nodes with 'logkv serve DIR --join HOST:PORT')"
                                : ""));
        checkShards(
                Kind.ZONE,
                this::sharesAZone,
                "several replicas in one zone (with nodes in three zones, run 'logkv cluster rebalance')");
        if (shards.stream()
                .flatMap(shard -> shard.copies().stream())
                .map(Copy::backup)
                .anyMatch(state -> state != BackupState.OFF && state != BackupState.UNKNOWN)) {
            checkShards(
                    Kind.BACKUP,
                    shard -> shard.leader() != null && shard.lacksBackup(),
                    "no replica that keeps a backup up to date (see 'INFO persistence' on the nodes)");
        }
    }

    public Verdict verdict() {
        if (count(Kind.LEADER) > 0) {
            return Verdict.UNAVAILABLE;
        }
        // Backup warnings still count as healthy, so that they do not block a rolling restart,
        // which may be needed to fix the backup.
        return warnings.stream().allMatch(warning -> warning.kind() == Kind.BACKUP)
                ? Verdict.HEALTHY
                : Verdict.DEGRADED;
    }

    public List<Warning> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns what would improve the cluster. It does not affect the verdict. */
    public List<String> advice() {
        List<Shard> large =
                select(shard ->
                        !shard.isSplitting()
                                && shard.slots().count() > 1
                                && shard.copies().stream()
                                        .anyMatch(copy ->
                                                copy.role() == Role.LEADER
                                                        && copy.bytes() > SHARD_GIB_MAX << 30));
        int wanted = Math.min(shards.size() + large.size(), Topology.SHARDS_MAX);
        return wanted == shards.size()
                ? List.of()
                : List.of(
                        "%s %s larger than %s GiB, which makes repairs and moves slow (run 'logkv cluster split --shards %s')"
                                .formatted(
                                        name(large),
                                        large.size() == 1 ? "is" : "are",
                                        SHARD_GIB_MAX,
                                        wanted));
    }

    public long count(Kind kind) {
        return warnings.stream().filter(warning -> warning.kind() == kind).count();
    }

    /**
     * Returns a member's offset from the median of the members' clocks. The reporting node's clock
     * is not the reference, because it may itself be wrong.
     */
    public long clockOffsetMillis(Member member) {
        return member.clockOffsetMillis() - medianOffsetMillis;
    }

    /**
     * Returns why a node is not ready, or null if all its replicas vote and have caught up. Other
     * nodes' problems do not count, or one failure would take every node out of service.
     */
    public @Nullable String whyNotReady(String id) {
        Member member = members.get(id);
        if (member == null) {
            return "this node was removed from the cluster";
        }
        if (!works(member)) {
            return member.isStopping() ? "this node is stopping" : "this node's disk hangs";
        }
        if (shards.stream().allMatch(shard -> shard.leader() == null)) {
            return "this node does not know the leader of any shard";
        }
        List<Shard> behind =
                select(shard ->
                        counts(shard, id)
                                && (shard.leader() == null
                                        || copiesOn(shard, id).noneMatch(this::works)));
        return behind.isEmpty() ? null : "this node has not caught up on " + name(behind);
    }

    private void checkMember(Member member) {
        if (!member.isReachable()) {
            add(
                    Kind.UNREACHABLE,
                    name(member)
                            + " is unreachable"
                            + (member.isLeaving() ? "" : " (start it or remove it)"));
            return;
        }
        if (member.isStopping()) {
            add(Kind.STOPPING, name(member) + " is stopping");
        }
        String unreached =
                find(member.unreached())
                        .filter(Member::isReachable)
                        .map(Diagnosis::name)
                        .collect(Collectors.joining(", "));
        if (!unreached.isEmpty()) {
            add(Kind.LINK, name(member) + " cannot reach " + unreached);
        }
        checkDisk(member);
        long offset = clockOffsetMillis(member);
        if (Math.abs(offset) > CLOCK_OFFSET_MILLIS_MAX) {
            add(
                    Kind.CLOCK,
                    "the clock of %s is about %s s %s the others (a node that is off by more than 2 s becomes a leader only if no other node can)"
                            .formatted(
                                    member.address().forClients(),
                                    Math.round(Math.abs(offset) / 1e3),
                                    offset > 0 ? "ahead of" : "behind"));
        }
        checkCopies(member, "has no running replica of", copy -> copy.role() == Role.DOWN);
        checkCopies(member, "is starting its replica of", Copy::isStarting);
        checkCopies(
                member, "is copying", copy -> copy.role() == Role.COPYING && !copy.isStarting());
        checkCopies(
                member,
                "has not caught up on",
                copy ->
                        copy.role() != Role.DOWN
                                && copy.role() != Role.COPYING
                                && !(copy.votes() && copy.isCurrent()));
    }

    private void checkDisk(Member member) {
        String disk = "the disk of " + member.address().forClients();
        if (member.hasHungDisk()) {
            add(Kind.DISK, disk + " hangs: an fsync fails, or takes 5 s or more");
        } else if (member.fsyncMillis() >= Member.SLOW_FSYNC_MILLIS) {
            add(Kind.DISK, disk + " is slow: an fsync takes 0.5 s or more");
        }
        if (member.headroomBytes() <= 0) {
            add(Kind.FULL, disk + " is full, so its shards refuse new data");
        } else if (member.headroomBytes() < HEADROOM_BYTES_MIN) {
            add(Kind.SPACE, disk + " is nearly full, with room for less than 1 GiB of data");
        }
    }

    private void checkCopies(Member member, String verb, Predicate<Copy> isAffected) {
        List<Shard> affected =
                select(shard ->
                        shard.leader() != null
                                && counts(shard, member.id())
                                && copiesOn(shard, member.id()).anyMatch(isAffected));
        if (!affected.isEmpty()) {
            add(Kind.BEHIND, name(member) + " " + verb + " " + name(affected));
        }
    }

    private void checkShards(Kind kind, Predicate<Shard> isAffected, String problem) {
        List<Shard> affected = select(isAffected);
        if (!affected.isEmpty()) {
            add(kind, name(affected) + (affected.size() == 1 ? " has " : " have ") + problem);
        }
    }

    private boolean hasAllReplicas(Shard shard) {
        return shard.assigned().size() >= REPLICAS
                && shard.copies().stream().filter(this::works).count() >= REPLICAS;
    }

    private boolean sharesAZone(Shard shard) {
        List<String> zones =
                find(shard.assigned()).map(Member::zone).filter(zone -> !zone.isEmpty()).toList();
        return Set.copyOf(zones).size() < zones.size();
    }

    private boolean works(Copy copy) {
        Member member = members.get(copy.member());
        return copy.votes() && copy.isCurrent() && member != null && works(member);
    }

    private static boolean works(Member member) {
        return member.isReachable() && !member.isStopping() && !member.hasHungDisk();
    }

    /**
     * Returns whether a shard relies on a node. An unassigned learner, which remains after a
     * replica has moved away, does not count.
     */
    private static boolean counts(Shard shard, String id) {
        return shard.assigned().contains(id)
                || copiesOn(shard, id).anyMatch(copy -> copy.role() != Role.LEARNER);
    }

    private static Stream<Copy> copiesOn(Shard shard, String id) {
        return shard.copies().stream().filter(copy -> copy.member().equals(id));
    }

    private Stream<Member> find(List<String> ids) {
        return ids.stream().flatMap(id -> Stream.ofNullable(members.get(id)));
    }

    private List<Shard> select(Predicate<Shard> condition) {
        return shards.stream().filter(condition).toList();
    }

    private void add(Kind kind, String text) {
        warnings.add(new Warning(kind, text));
    }

    private static String name(Member member) {
        return "node " + member.address().forClients();
    }

    private static String name(List<Shard> shards) {
        if (shards.size() > SHARDS_NAMED) {
            return shards.size() + " shards";
        }
        return shards.stream()
                .map(shard -> Integer.toString(shard.index()))
                .collect(Collectors.joining(", ", shards.size() == 1 ? "shard " : "shards ", ""));
    }
}
