package dev.logkv.engine.tool;

import static dev.logkv.engine.backup.BackupAccess.repositoryOf;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.engine.backup.BackupAccess;
import dev.logkv.engine.serving.BackupReplica;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.serving.Upkeep;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/** The operations on a backup repository that only the server needs. Thread-safe. */
public final class ServerBackups {
    private ServerBackups() {}

    /**
     * Starts the continuous backup of a replica of a {@linkplain Backup#shard shard}. Every node of
     * a cluster calls this, but only one replica uploads. The repository records that replica,
     * which keeps uploading even if it no longer leads, because another replica would have to
     * upload all its own files. The other replicas stand by until one of them {@linkplain
     * BackupReplica#replaces replaces} it.
     *
     * <p>The repository refuses a replica with a lower Raft term than it has recorded. Unless the
     * handle is {@link Backup#adopting}, it also refuses a cluster that is unrelated or outdated.
     * Until a replica completes its first backup, its lag is measured from the backups of earlier
     * replicas, or from 1970 if its cluster has none.
     */
    public static ContinuousBackup startAsReplica(
            Backup root,
            Path store,
            ContinuousBackup.Policy policy,
            BackupReplica replica,
            Upkeep upkeep) {
        return repositoryOf(root).asReplica(replica).start(store, policy, upkeep);
    }

    /**
     * Like {@link Backup#start}, for a store whose server tells its upkeep from clients' writes.
     */
    public static ContinuousBackup start(
            Backup backup, Path store, ContinuousBackup.Policy policy, Upkeep upkeep) {
        return repositoryOf(backup).start(store, policy, upkeep);
    }

    /**
     * Returns a handle whose shards restore the cluster that has all writes, or that of shard 0's
     * timeline if the given handle is {@linkplain Backup#inLine in one}.
     *
     * @throws IllegalArgumentException if the backups of several clusters have diverged
     */
    public static Backup ofOneCluster(Backup root) {
        return BackupAccess.ofOneCluster(root);
    }

    /** Ends a dispute in all shards: the cluster is right, and the other writers are refused. */
    public static void settle(Backup root, UUID cluster) {
        repositoryOf(root).settle(cluster);
    }

    /** Returns whether the store from which a cluster was made has adopted the repository again. */
    public static boolean isFounderKept(Backup root) {
        return repositoryOf(root).isFounderKept();
    }

    /** Returns the leader that has last written to a shard's repository, if any has. */
    public static Optional<Leader> leader(Backup shard) {
        return repositoryOf(shard).leader();
    }

    /** Returns a repository's directory, or nothing if it is in an object store. */
    public static Optional<Path> directory(Backup backup) {
        return repositoryOf(backup).directory();
    }
}
