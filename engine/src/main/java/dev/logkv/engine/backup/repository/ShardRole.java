package dev.logkv.engine.backup.repository;

import dev.logkv.ContinuousBackup;
import java.time.Duration;
import java.time.InstantSource;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The role of a store that backs up one shard of a cluster.
 *
 * @param root the cluster's repository, which contains the repositories of all shards
 */
public record ShardRole(RepositoryPaths root, ContinuousBackup.Replica replica) {

    /** Returns whether the replica is too far behind for its backup to continue. */
    public boolean isBehind() {
        return replica.staleness().compareTo(ContinuousBackup.Replica.STALENESS_MAX) > 0;
    }

    /** See {@link ContinuousBackup.Replica#lapses}. */
    @SuppressWarnings("deprecation") // a replica of an earlier release may still count them
    public long lapses() {
        return replica.lapses();
    }

    /** Returns whether the replica's log has the timestamps of the shard's leader. */
    public boolean hasLeaderTimes() {
        return replica.completeUntil().isPresent();
    }

    /**
     * Returns the time before which the store has every acknowledged write, by the clock of its
     * log.
     */
    public long completeMillis(InstantSource clock) {
        return replica.completeUntil()
                .orElseGet(() -> clock.instant().minus(replica.staleness()))
                .toEpochMilli();
    }

    /** A leader that always backs its shard up itself. */
    public record Leading(ContinuousBackup.Leader identity) implements ContinuousBackup.Replica {
        @Override
        public @Nullable UUID node() {
            return null;
        }

        @Override
        public Duration staleness() {
            return Duration.ZERO;
        }

        @Override
        public boolean replaces(@Nullable UUID writer) {
            return true;
        }
    }
}
