package dev.logkv.engine.serving;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A replica of a shard, as its backup sees it. The backup's thread calls these methods about once a
 * second, and they must not block.
 */
public interface BackupReplica {

    /**
     * How far a replica may lag behind its shard. Beyond this, its backup pauses until the replica
     * has caught up.
     */
    Duration STALENESS_MAX = Duration.ofSeconds(5);

    /**
     * Returns the replica's cluster and shard, with its term and slot range as of its last applied
     * entry.
     */
    Leader identity();

    /** Returns the id of the replica's node. */
    UUID node();

    /** Returns how long ago the replica last had all writes of its shard. */
    Duration staleness();

    /**
     * Returns a time before which the store has every acknowledged write. Its log has the
     * timestamps of the shard's leader.
     */
    Instant completeUntil();

    /**
     * Returns whether this replica should take the backup over now.
     *
     * @param writer the id of the node that currently backs up the shard. It is null if this
     *     cluster has no such node, if that node has committed nothing to the repository for five
     *     minutes, or if it has restarted twice while the shard had no current backup
     */
    boolean replaces(@Nullable UUID writer);

    /** Returns the number of the shard from which this shard was split off, if known. */
    OptionalInt parent();
}
