package dev.logkv.server.command;

/**
 * Where a cluster node runs a command. Each shard has a {@linkplain dev.logkv.server.lane.Lane
 * lane}. The node's <i>home lane</i> runs the commands that need no shard.
 */
public enum Route {
    /**
     * In the lane of the shard that owns the keys. A request without keys runs in the home lane.
     * However, if it uses no stored data, it stays in the lane that holds its client's unsent
     * replies.
     */
    BY_KEYS,
    /** On each shard that the node covers, one after the other. The replies are merged. */
    EVERY_SHARD,
    /**
     * On the shard that the cursor in its first argument names. A full scan visits the same shards
     * as {@link #EVERY_SHARD}. A node that leads no shard scans its replicas.
     */
    BY_CURSOR,
    /** On the shard that owns the hash slot given as the subcommand's first argument. */
    BY_SLOT,
    /** Like {@link #BY_KEYS}, but a request without keys stays in its client's lane. */
    CURRENT_LANE,
    /** In the home lane, which alone changes subscriptions. */
    HOME_LANE;

    /** Returns whether the command works on all keys or buckets, and thus on several shards. */
    public boolean spansShards() {
        return this == EVERY_SHARD || this == BY_CURSOR;
    }
}
