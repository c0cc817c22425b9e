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
 * @param shards the shards, ordered by index. After a split, that is not the order of their slots
 * @param settings the replicated parameters of {@code CONFIG}, and the cluster's internal settings
 */
public record Topology(
        UUID clusterId,
        long version,
        String self,
        List<Member> members,
        List<Shard> shards,
        Map<String, String> settings) {
    public static final int SLOTS = 16_384;
    public static final int SHARDS_MAX = 256;

    /** The name of the setting that holds the {@link #format}. It is stored, so never change it. */
    public static final String FORMAT = "format";

    /** The format of a cluster that may store JSON documents. */
    public static final int JSON_FORMAT = 3;

    /**
     * Returns the first slot of a new cluster's shard; for {@code shard == shards}, the number of
     * slots.
     */
    public static int firstSlot(int shard, int shards) {
        return Math.ceilDiv(shard * SLOTS, shards);
    }

    /** Returns the newest format that all members support. It never decreases. */
    public int format() {
        return Integer.parseInt(settings.getOrDefault(FORMAT, "1"));
    }

    public Shard shardOf(int slot) {
        int likely = slot * shards.size() / SLOTS;
        for (int i = 0; i < shards.size(); i++) {
            Shard shard = shards.get((likely + i) % shards.size());
            if (shard.firstSlot() <= slot && slot <= shard.lastSlot()) {
                return shard;
            }
        }
        throw new IllegalArgumentException("no shard has the slot " + slot);
    }

    /** Returns the member with an id, or null. */
    public @Nullable Member member(@Nullable String id) {
        return members.stream().filter(member -> member.id().equals(id)).findAny().orElse(null);
    }

    /**
     * A node of the cluster.
     *
     * @param id 40 hexadecimal digits
     * @param isReachable whether it answers this node; if not, its disk and clock measurements are
     *     stale or zero
     * @param isLeaving whether it is being removed
     * @param headroomBytes how much more data fits on its disk
     * @param clockOffsetMillis how far its clock is ahead of this node's
     * @param zone empty if it has none
     * @param isStopping whether it has begun to shut down
     * @param fsyncMillis how long its fsyncs take, or how long the current one has been waiting
     * @param unreached the ids of the members that do not answer it
     */
    public record Member(
            String id,
            NodeAddress address,
            boolean isReachable,
            boolean isLeaving,
            long headroomBytes,
            long clockOffsetMillis,
            String zone,
            boolean isStopping,
            long fsyncMillis,
            List<String> unreached) {
        /**
         * The fsync duration from which a disk counts as slow. A node with a slow disk leads a
         * shard only if no other node can.
         */
        public static final long SLOW_FSYNC_MILLIS = 500;

        /** The duration of an unfinished fsync from which a disk counts as hung. */
        public static final long HUNG_FSYNC_MILLIS = 5_000;

        public boolean hasHungDisk() {
            return fsyncMillis >= HUNG_FSYNC_MILLIS;
        }
    }

    /**
     * A range of slots and its replicas.
     *
     * @param leader the member that serves commands; null while none is known, or during a handover
     * @param assigned the members that should have a replica
     * @param copies the replicas that exist or are being made
     * @param isSettled whether exactly the assigned members vote, no leader is about to move, and
     *     no split is in progress
     * @param splitProgress how many keys a split in progress has counted or deleted, or {@link
     *     #NO_SPLIT}
     */
    public record Shard(
            int index,
            int firstSlot,
            int lastSlot,
            long term,
            @Nullable String leader,
            List<String> assigned,
            List<Copy> copies,
            boolean isSettled,
            long splitProgress) {
        public static final long NO_SPLIT = -1;

        public SlotRange slots() {
            return new SlotRange(firstSlot, lastSlot);
        }

        public boolean isSplitting() {
            return splitProgress != NO_SPLIT;
        }

        /** Returns whether it is certain that no current replica keeps a backup up to date. */
        public boolean lacksBackup() {
            return copies.stream()
                    .filter(Copy::isCurrent)
                    .map(Copy::backup)
                    .noneMatch(
                            state -> state == BackupState.ACTIVE || state == BackupState.UNKNOWN);
        }
    }

    /**
     * A member's replica of a shard.
     *
     * @param appliedIndex -1 if it is unknown, or the replica needs a snapshot
     * @param lag the number of log entries that it is behind the leader
     * @param bytes the size of its store, or what it has received of a snapshot
     * @param snapshotBytes the size of the snapshot that it is receiving, or 0
     * @param isCurrent whether it has proven that it keeps up: it hears from the leader, and since
     *     its node's start it has applied all that the leader had applied a few seconds ago
     * @param backup the last reported backup state, which may be old
     */
    public record Copy(
            String member,
            Role role,
            long appliedIndex,
            long lag,
            long bytes,
            long snapshotBytes,
            boolean isCurrent,
            BackupState backup) {
        /** Returns whether the replica is opening or awaits a snapshot; the two look the same. */
        public boolean isStarting() {
            return role == Role.COPYING && snapshotBytes <= 0;
        }

        /** Returns whether the replica is running and has a vote. */
        public boolean votes() {
            return role == Role.LEADER || role == Role.FOLLOWER;
        }
    }

    /** A replica's role in its shard's Raft group. */
    public enum Role {
        LEADER,
        FOLLOWER,
        /** The replica has the data, but is not a voting member. */
        LEARNER,
        /** The replica is being opened, or needs or is receiving a snapshot. */
        COPYING,
        /** The replica should vote, but its node is unreachable or does not host it. */
        DOWN
    }
}
