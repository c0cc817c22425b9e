package dev.logkv.server;

import dev.logkv.Backup;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks and restores the continuous backups of a cluster. Thread-safe.
 *
 * <p>Each shard is backed up independently, into {@link Backup#shard}. A repository can therefore
 * lack a shard, or still contain shards of an earlier cluster. These methods decide which shards
 * belong together, as {@code logkv backups} and {@code logkv restore} do.
 */
public interface ClusterBackups {
    /**
     * A period of time.
     *
     * @param first its start, inclusive
     * @param last its end, inclusive
     */
    record Period(Instant first, Instant last) {}

    /**
     * What a restore does if a split has created a shard that has no backup. The parent shard's
     * backup from before the split has those slots, but lacks all later writes to them.
     */
    enum StaleSlots {
        /**
         * Refuses the restore if using the parent's backup would lose more than three minutes of
         * writes, or if a time was requested.
         */
        REFUSE,

        /** Uses the parent's backup, however long ago the split was. */
        ALLOW
    }

    /**
     * Returns the cluster module's implementation.
     *
     * @throws IllegalStateException if {@code dev.logkv:logkv-cluster} is not on the class path
     */
    static ClusterBackups load() {
        return ServiceLoader.load(ClusterBackups.class)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "a cluster's backups need dev.logkv:logkv-cluster on the class path"));
    }

    /**
     * Returns the numbers of all the repository's shards, including those of later splits, or an
     * empty list if its data was a standalone store at that time, which {@link
     * Backup#restore(Path)} restores. A repository has both kinds of backups after a store has
     * become a cluster.
     *
     * @param time the point in time, or null for the newest state
     */
    List<Integer> shardsInUse(Backup repository, @Nullable Instant time);

    /**
     * Returns whether a repository is encrypted with a key that its configured cipher lacks. After
     * a key rotation, the backups of abandoned shards still need the old key, so the other methods
     * omit shards whose key is missing.
     */
    boolean needsAnotherKey(Backup repository);

    /**
     * Returns a message for each shard location that holds another shard's backups, for the first
     * slot that has no backup, or for a repository without shards. This method reads only metadata;
     * {@link Backup#verify} checks a shard's content. Manual backups of a node need not have all
     * shards, and yield no message.
     */
    List<String> problems(Backup repository);

    /**
     * Returns the periods that the backups of all the cluster's current shards cover, oldest first,
     * or none if there are {@link #problems}. A time before the last split is not included, but may
     * also be restorable.
     */
    List<Period> commonPeriods(Backup repository);

    /**
     * Restores one store per shard. Either the stores cover all slots, or nothing is restored. A
     * node that {@linkplain ClusterOptions creates a cluster} in the target directory then serves
     * that data. After an outage of object storage, the same call reuses the files that were
     * already downloaded.
     *
     * @param repository {@link Backup#inLine} selects the cluster of that timeline of shard 0
     * @param target a directory without a store or shards; it is created if necessary
     * @param time the point in time, or null for each shard's newest state. The time of a write is
     *     when the uploading replica applied it, which can be after its acknowledgement
     * @param warnings receives a message for each shard that is omitted, or is older than requested
     * @return the restored stores, in the order of their new shard numbers
     * @throws IllegalArgumentException if the target has a store, the backups do not cover the
     *     time, or those of several clusters have diverged
     * @throws IllegalStateException if a slot has no usable backup
     * @throws dev.logkv.LogKVException if a backup is corrupt or cannot be read
     * @throws java.io.UncheckedIOException if the target cannot be written
     */
    List<Backup.Restored> restore(
            Backup repository,
            Path target,
            @Nullable Instant time,
            StaleSlots staleSlots,
            Consumer<String> warnings);
}
