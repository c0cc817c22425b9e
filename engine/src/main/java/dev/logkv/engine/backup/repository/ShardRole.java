package dev.logkv.engine.backup.repository;

import dev.logkv.engine.serving.BackupReplica;

/**
 * The role of a store that backs up one shard of a cluster.
 *
 * @param root the cluster's repository, which contains the repositories of all shards
 */
public record ShardRole(RepositoryPaths root, BackupReplica replica) {

    /** Returns whether the replica is too far behind for its backup to continue. */
    public boolean isBehind() {
        return replica.staleness().compareTo(BackupReplica.STALENESS_MAX) > 0;
    }

    /**
     * Returns the time before which the store has every acknowledged write, by the clock of its
     * log.
     */
    public long completeMillis() {
        return replica.completeUntil().toEpochMilli();
    }
}
