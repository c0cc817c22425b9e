package dev.logkv.server.spi;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The members and shards of a cluster, as one node knows them. Immutable.
 *
 * @param version increases with each change of the members, assignments or settings
 * @param self this node's id
 * @param members in the order in which they joined
 * @param shards by index, and thus by slot
 * @param settings the replicated parameters of {@code CONFIG}
 */
public record Topology(
        UUID clusterId,
        long version,
        String self,
        List<Member> members,
        List<Shard> shards,
        Map<String, String> settings) {
    public static final int SLOTS = 16_384;

    /** Returns the first slot of a shard; for {@code shard == shards}, the number of slots. */
    public static int firstSlot(int shard, int shards) {
        return Math.ceilDiv(shard * SLOTS, shards);
    }

    public Shard shardOf(int slot) {
        return shards.get(slot * shards.size() / SLOTS);
    }

    /** Returns the member with an id, or null. */
    public @Nullable Member member(@Nullable String id) {
        return members.stream().filter(member -> member.id().equals(id)).findAny().orElse(null);
    }

    /**
     * A node.
     *
     * @param id 40 hexadecimal digits
     * @param isReachable whether it has reported recently; if not, the numbers are old or zero
     * @param isLeaving whether it is being removed
     * @param headroomBytes how much more data its disk takes
     * @param clockOffsetMillis how far its clock is ahead of this node's
     */
    public record Member(
            String id,
            NodeAddress address,
            boolean isReachable,
            boolean isLeaving,
            long headroomBytes,
            long clockOffsetMillis) {}

    /**
     * A range of slots and its replicas.
     *
     * @param leader the member that serves commands; null while none is known, or during a handover
     * @param assigned the members that should have a replica
     * @param copies the replicas that exist or are being made
     * @param isSettled whether exactly the assigned members vote, and no leader is about to move
     */
    public record Shard(
            int index,
            int firstSlot,
            int lastSlot,
            long term,
            @Nullable String leader,
            List<String> assigned,
            List<Copy> copies,
            boolean isSettled) {}

    /**
     * A member's replica of a shard.
     *
     * @param appliedIndex -1 if it is unknown, or the replica needs a snapshot
     * @param lag the number of log entries that it is behind the leader
     * @param bytes the size of its store, or what it has received of a snapshot
     * @param snapshotBytes the size of the snapshot that it is receiving, or 0
     */
    public record Copy(
            String member,
            Role role,
            long appliedIndex,
            long lag,
            long bytes,
            long snapshotBytes) {}

    /** What a replica does. */
    public enum Role {
        LEADER,
        FOLLOWER,
        /** It has the data, but does not vote yet, or no longer. */
        LEARNER,
        /** It needs or is receiving a snapshot. */
        COPYING,
        /** It should vote, but its node is unreachable or does not have it. */
        DOWN
    }
}
