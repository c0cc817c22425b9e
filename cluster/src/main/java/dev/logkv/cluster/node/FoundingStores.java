package dev.logkv.cluster.node;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.cluster.placement.Extent;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.replica.Applied;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks that stores can be the shards of a new cluster. */
final class FoundingStores {
    /** The bucket that the server fills when it prepares a new store. */
    private static final String SERVER_STATE = "redis.state";

    private FoundingStores() {}

    /**
     * Checks that a store can be shard {@code index} of {@code count} equal shards. Keys of other
     * hash slots could never be read in that shard.
     *
     * @throws IllegalStateException if the store does not fit that position
     */
    static void checkPosition(LogKV store, Path path, int index, int count) {
        Applied applied = applied(store, path);
        if (applied == null) {
            if (count > 1 && hasKeys(store)) {
                throw new IllegalStateException(
                        "the store in %s was never a shard, so it cannot be shard %s of %s"
                                .formatted(path, index, count));
            }
        } else if (applied.extent().evenShards() == 0) {
            throw new IllegalStateException(
                    "the store in %s has only the slots %s. Restore every shard N to shards/N/store"
                            .formatted(path, applied.slots()));
        } else if (applied.shard().index() == index && applied.extent().evenShards() > count) {
            throw new IllegalStateException(
                    "the store in %s was shard %s of %s, but the directory lacks %s of them. Restore every shard N to shards/N/store, from the backups of other nodes"
                            .formatted(
                                    path,
                                    index,
                                    applied.extent().evenShards(),
                                    applied.extent().evenShards() - count));
        } else if (applied.shard().index() != index || applied.extent().evenShards() != count) {
            throw new IllegalStateException(
                    "the store in %s was shard %s of %s, so it cannot be shard %s of %s. Restore every shard N to shards/N/store"
                            .formatted(
                                    path,
                                    applied.shard().index(),
                                    applied.extent().evenShards(),
                                    index,
                                    count));
        }
    }

    /**
     * Returns the placement settings that give each store in a directory its slot range. The result
     * is empty if no shard was ever split, since the slots are then divided evenly. If a store
     * predates a split and so overlaps a newer store, the newer store gets the shared slots.
     *
     * @throws IllegalStateException if some slots have no store
     */
    static Map<String, String> settingsOf(Path directory, int shards) {
        var extents = new ArrayList<Extent>();
        for (int shard = 0; shard < shards; shard++) {
            Path path = directory.resolve("shards", Integer.toString(shard), "store");
            try (LogKV store = LogKV.openReadOnly(path)) {
                Applied applied = applied(store, path);
                if (applied == null) {
                    return Map.of();
                }
                extents.add(applied.extent());
            }
        }
        return extents.stream().allMatch(extent -> extent.evenShards() != 0)
                ? Map.of()
                : Placement.settingsOf(divide(extents.stream().map(Extent::slots).toList()));
    }

    private static List<SlotRange> divide(List<SlotRange> all) {
        List<SlotRange> stored = all.stream().map(slots -> withoutLaterStates(slots, all)).toList();
        var starts = new TreeSet<>(List.of(Topology.SLOTS));
        for (SlotRange slots : stored) {
            if (!starts.add(slots.first())) {
                throw new IllegalStateException(
                        "two stores have the slot %s. Restore every shard N to shards/N/store"
                                .formatted(slots.first()));
            }
        }
        checkNoGap(0, starts.first());
        var divided = new ArrayList<SlotRange>();
        for (SlotRange slots : stored) {
            int end = Objects.requireNonNull(starts.higher(slots.first()));
            checkNoGap(slots.last() + 1, end);
            divided.add(new SlotRange(slots.first(), end - 1));
        }
        return divided;
    }

    /**
     * Returns {@code slots} without any shorter range in {@code all} that starts at the same slot.
     * Such a range belongs to the same shard after a split. The store from before the split then
     * supplies only the remaining upper slots.
     */
    private static SlotRange withoutLaterStates(SlotRange slots, List<SlotRange> all) {
        return new SlotRange(
                all.stream()
                        .filter(other ->
                                other.first() == slots.first() && other.last() < slots.last())
                        .mapToInt(other -> other.last() + 1)
                        .max()
                        .orElse(slots.first()),
                slots.last());
    }

    private static void checkNoGap(int from, int to) {
        if (from < to) {
            throw new IllegalStateException(
                    "no store has the slots %s. Restore every shard N to shards/N/store, from the backups of other nodes"
                            .formatted(new SlotRange(from, to - 1)));
        }
    }

    /**
     * Checks that a shard has no Raft log. Founding would discard it, and with it the acknowledged
     * writes that the store lacks.
     */
    static void checkHasNoLog(Path raft) throws IOException {
        if (RaftDirectory.hasLog(raft)) {
            throw new IllegalStateException(
                    "%s is a Raft log, which may contain writes that are not in the shard's store. Use --cluster-recover on a member's directory, or delete the log to discard those writes"
                            .formatted(raft));
        }
    }

    /** Describes where the data of a shard comes from, so that a wrong backup is noticed. */
    static String origin(LogKV store, Path path) {
        Applied applied = applied(store, path);
        return applied == null || applied.index() < 0
                ? hasKeys(store) ? "the store in " + path : "an empty store"
                : "entry %s of the cluster %s, as of %s"
                        .formatted(
                                applied.index(),
                                applied.shard().cluster(),
                                Instant.ofEpochMilli(applied.millis()));
    }

    /** Returns a store's replication state, or null if the store was never a replica. */
    private static @Nullable Applied applied(LogKV store, Path path) {
        Bucket state = store.findBucket(Replica.STATE_BUCKET);
        if (state == null || state.first() == null) {
            return null;
        }
        RuntimeException cause = null;
        try {
            Applied.Stored stored = ReplicaStore.stored(store);
            if (stored != null) {
                return stored.applied();
            }
        } catch (BufferUnderflowException | LogKVException.UnsupportedFormat e) {
            cause = e;
        }
        throw new IllegalStateException(
                "the store in %s has application data, or data from a newer release, in the bucket '%s', which is reserved for the cluster. Move that data to another bucket"
                        .formatted(path, Replica.STATE_BUCKET),
                cause);
    }

    private static boolean hasKeys(LogKV store) {
        return store.first() != null
                || store.bucketNames().stream()
                        .filter(name ->
                                !name.equals(SERVER_STATE) && !name.equals(Replica.STATE_BUCKET))
                        .anyMatch(name -> store.bucket(name).first() != null);
    }
}
