package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.server.spi.NodeAddress;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster, and where its replicas should be. Shard 0 replicates it. Immutable.
 *
 * @param version increases by one with each change
 * @param replicas for each shard the assigned members, of which the first is the preferred leader
 * @param settings the replicated {@code CONFIG} parameters, and internal settings such as zones and
 *     slot ranges. A release preserves even the settings that it does not know
 */
public record Placement(
        UUID cluster,
        long version,
        List<Member> members,
        List<List<String>> replicas,
        Map<String, String> settings) {
    // Names of settings. On disk: never change.
    static final String ZONE_PREFIX = "zone of ";

    /** The setting for {@link #allowsNewTables}. On disk: never change. */
    public static final String TABLES = "tables";

    static final String PREFERS_LEADER = "prefers leader";
    static final String SLOTS_PREFIX = "slots of ";
    static final String GENERATION_PREFIX = "generation of ";
    static final String PARENT_PREFIX = "parent generation of ";
    static final String SURVIVOR_PREFIX = "survivor of ";

    /** A node. One that is leaving has no assignments, but may still have replicas. */
    public record Member(String id, NodeAddress address, boolean isLeaving) {
        @Override
        public String toString() {
            return address.forClients() + " (" + Identity.shorten(id) + ")";
        }
    }

    public Placement {
        members = List.copyOf(members);
        replicas = replicas.stream().<List<String>>map(List::copyOf).toList();
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    public static Placement ofFounder(Identity founder, int shards, Map<String, String> settings) {
        return new Placement(
                        founder.cluster(),
                        1,
                        List.of(new Member(founder.id(), founder.address(), false)),
                        Collections.nCopies(shards, List.of(founder.id())),
                        settings)
                .forNewCluster();
    }

    /**
     * Returns a copy for a new cluster: version 1, in at least the default format, and without the
     * settings about former members and Raft groups.
     */
    public Placement forNewCluster() {
        var kept = new TreeMap<>(settings);
        kept.keySet()
                .removeIf(name ->
                        isOrphan(name)
                                || name.startsWith(GENERATION_PREFIX)
                                || name.startsWith(PARENT_PREFIX)
                                || name.startsWith(SURVIVOR_PREFIX));
        kept.put(Topology.FORMAT, Integer.toString(Math.max(format(), Encoder.DEFAULT_FORMAT)));
        kept.put(TABLES, Integer.toString(Encoder.TABLES_FORMAT));
        return new Placement(cluster, 1, members, replicas, kept);
    }

    /** Returns the newest format that may be written. All members support it. */
    public int format() {
        return Integer.parseInt(settings.getOrDefault(Topology.FORMAT, "1"));
    }

    /**
     * Returns whether all members read tables of version 4. That does not raise the {@link
     * #format}.
     */
    public boolean allowsNewTables() {
        return settings.containsKey(TABLES);
    }

    /** Returns a member's zone, which is empty if it has none. */
    public String zone(String id) {
        return settings.getOrDefault(ZONE_PREFIX + id, "");
    }

    /** Returns whether {@code other} is a valid successor of this placement. */
    public boolean fits(Placement other) {
        return other.cluster.equals(cluster)
                && other.replicas.size() >= replicas.size()
                && other.hasValidShards()
                && IntStream.range(0, replicas.size())
                        .allMatch(shard -> slots(shard).first() == other.slots(shard).first())
                && other.settings.getOrDefault(Topology.FORMAT, "1").matches("\\d{1,9}")
                && other.replicas.stream()
                        .allMatch(ids ->
                                !ids.isEmpty()
                                        && new HashSet<>(ids).size() == ids.size()
                                        && ids.stream().allMatch(id -> other.member(id) != null));
    }

    /** Returns whether a setting is the zone of a node that is not a member. */
    boolean isOrphan(String setting) {
        return setting.startsWith(ZONE_PREFIX)
                && member(setting.substring(ZONE_PREFIX.length())) == null;
    }

    public ShardId shard(int index) {
        return new ShardId(
                cluster,
                index,
                Integer.parseInt(settings.getOrDefault(GENERATION_PREFIX + index, "0")));
    }

    /**
     * Returns a shard's slot range. Until the cluster's first split, the slots are divided evenly;
     * afterwards, the ranges are stored in the settings.
     */
    public Extent extent(int shard) {
        String stored = settings.get(SLOTS_PREFIX + shard);
        if (stored == null) {
            return Extent.even(shard, replicas.size());
        }
        String[] bounds = stored.split("-", 2);
        return new Extent(
                new SlotRange(Integer.parseInt(bounds[0]), Integer.parseInt(bounds[1])), 0);
    }

    public SlotRange slots(int shard) {
        return extent(shard).slots();
    }

    /** Returns the settings that record the given slot ranges, which are indexed by shard. */
    public static Map<String, String> settingsOf(List<SlotRange> slots) {
        return IntStream.range(0, slots.size())
                .boxed()
                .collect(
                        Collectors.toMap(
                                shard -> SLOTS_PREFIX + shard,
                                shard -> slots.get(shard).toString()));
    }

    /**
     * Returns the {@linkplain ShardId#generation generation} that a shard's parent had when the
     * shard was split off, or -1 if the shard's current Raft group did not come from a split.
     */
    public int parentGeneration(int shard) {
        return Integer.parseInt(settings.getOrDefault(PARENT_PREFIX + shard, "-1"));
    }

    /**
     * Returns whether {@code newer} results from a recovery of shard 0 that this placement
     * predates.
     */
    public boolean isSupersededBy(Placement newer) {
        return newer.cluster.equals(cluster)
                && newer.hasValidShards()
                && newer.shard(0).generation() > shard(0).generation();
    }

    /** Returns the node from whose replica a shard was last recovered, or null. */
    public @Nullable String survivor(int shard) {
        return settings.get(SURVIVOR_PREFIX + shard);
    }

    public @Nullable Member member(@Nullable String id) {
        return members.stream().filter(member -> member.id().equals(id)).findAny().orElse(null);
    }

    /** Returns a node's name for messages. The node need not be a member. */
    public String name(String id) {
        Member member = member(id);
        return member == null ? Identity.shorten(id) : member.toString();
    }

    /**
     * Returns the member that should lead a shard. In a cluster with a single shard, returns null
     * until the operator has chosen a leader.
     */
    public @Nullable String preferredLeader(int shard) {
        return replicas.size() > 1 || settings.containsKey(PREFERS_LEADER)
                ? replicas.get(shard).getFirst()
                : null;
    }

    public byte[] encode() {
        var out = new Encoder();
        return out.putUuid(cluster)
                .putLong(version)
                .putAll(
                        members,
                        member ->
                                out.putString(member.id())
                                        .putAddress(member.address())
                                        .putBoolean(member.isLeaving()))
                .putAll(replicas, assigned -> out.putAll(assigned, out::putString))
                .putAll(
                        settings.entrySet(),
                        setting -> out.putString(setting.getKey()).putString(setting.getValue()))
                .toBytes();
    }

    public static Placement decode(byte[] bytes) {
        var in = new Decoder(bytes, "the cluster's placement");
        return new Placement(
                in.getUuid(),
                in.getLong(),
                in.getAll(() -> new Member(in.getString(), in.getAddress(), in.getBoolean())),
                in.getAll(() -> in.getAll(in::getString)),
                in.getMap(in::getString));
    }

    /** Returns whether the shards' settings can be read, and each slot has exactly one shard. */
    private boolean hasValidShards() {
        var byFirstSlot = new TreeMap<Integer, SlotRange>();
        try {
            for (int index = 0; index < replicas.size(); index++) {
                var _ = shard(index);
                var _ = parentGeneration(index);
                byFirstSlot.put(slots(index).first(), slots(index));
            }
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            return false;
        }
        int next = 0;
        for (SlotRange slots : byFirstSlot.values()) {
            if (slots.first() != next || slots.count() < 1) {
                return false;
            }
            next = slots.last() + 1;
        }
        return next == Topology.SLOTS && byFirstSlot.size() == replicas.size();
    }
}
