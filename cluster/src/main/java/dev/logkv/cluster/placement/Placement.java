package dev.logkv.cluster.placement;

import dev.logkv.cluster.base.Decoder;
import dev.logkv.cluster.base.Encoder;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.ShardId;
import dev.logkv.server.spi.NodeAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster, and where its replicas should be. Shard 0 replicates it. Immutable.
 *
 * @param version increases by one with each change
 * @param replicas for each shard the assigned members, of which the first is the preferred leader
 */
public record Placement(
        UUID cluster,
        long version,
        List<Member> members,
        List<List<String>> replicas,
        Map<String, String> settings) {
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
                settings);
    }

    public ShardId shard(int index) {
        return new ShardId(cluster, index, replicas.size());
    }

    public @Nullable Member member(@Nullable String id) {
        return members.stream().filter(member -> member.id().equals(id)).findAny().orElse(null);
    }

    /** Returns how messages name a node, which need not be a member. */
    public String name(String id) {
        Member member = member(id);
        return member == null ? Identity.shorten(id) : member.toString();
    }

    /** Returns the member that should lead a shard. With one shard there is nothing to balance. */
    public @Nullable String preferredLeader(int shard) {
        return replicas.size() > 1 ? replicas.get(shard).getFirst() : null;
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
}
