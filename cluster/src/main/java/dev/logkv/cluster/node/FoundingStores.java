package dev.logkv.cluster.node;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.cluster.raft.RaftDirectory;
import dev.logkv.cluster.replica.Applied;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.server.spi.Replica;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Checks that stores can be the shards of a new cluster. */
final class FoundingStores {
    /** The bucket that the server fills when it prepares a new store. */
    private static final String SERVER_STATE = "redis.state";

    private FoundingStores() {}

    /**
     * Checks that a store has the keys of the given shard, since any others could never be read.
     *
     * @throws IllegalStateException if it does not
     */
    static void checkPosition(LogKV store, Path path, int index, int count) {
        Applied applied = applied(store, path);
        if (applied == null) {
            if (count > 1 && hasKeys(store)) {
                throw new IllegalStateException(
                        "the store in %s was never a shard, so it cannot be shard %s of %s"
                                .formatted(path, index, count));
            }
        } else if (applied.shard().index() == index && applied.shard().count() > count) {
            throw new IllegalStateException(
                    "the store in %s was shard %s of %s, but the directory lacks %s of them. Restore every shard N to shards/N/store, from the backups of other nodes"
                            .formatted(
                                    path,
                                    index,
                                    applied.shard().count(),
                                    applied.shard().count() - count));
        } else if (applied.shard().index() != index || applied.shard().count() != count) {
            throw new IllegalStateException(
                    "the store in %s was shard %s of %s, so it cannot be shard %s of %s. Restore every shard N to shards/N/store"
                            .formatted(
                                    path,
                                    applied.shard().index(),
                                    applied.shard().count(),
                                    index,
                                    count));
        }
    }

    /**
     * Checks that a shard has no Raft log. Founding would discard it, and with it the acknowledged
     * writes that the store lacks.
     */
    static void checkHasNoLog(Path raft) throws IOException {
        if (RaftDirectory.hasLog(raft)) {
            throw new IllegalStateException(
                    "%s is a Raft log, which may have writes that its store lacks. Use --cluster-recover on a member's directory, or delete the log"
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

    /** Returns null for a store that was never a replica. */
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
                "the store in %s has other data, or a newer release's, in the bucket '%s', which a cluster reserves. Move that data to another bucket"
                        .formatted(path, Replica.STATE_BUCKET),
                cause);
    }

    private static boolean hasKeys(LogKV store) {
        return store.first() != null
                || store.bucketNames().stream()
                        .filter(
                                name ->
                                        !name.equals(SERVER_STATE)
                                                && !name.equals(Replica.STATE_BUCKET))
                        .anyMatch(name -> store.bucket(name).first() != null);
    }
}
