package dev.logkv.server.command;

/** Where a node of a cluster runs a command. */
public enum Route {
    /**
     * In the lane of the shard that has its keys. A request without keys runs in the home lane, or
     * stays behind its client's unsent replies if it uses no stored data.
     */
    BY_KEYS,
    /** On each shard that the node covers, one after the other. The replies are merged. */
    EVERY_SHARD,
    /**
     * On the shard that the cursor in its first argument names. Its calls cover the same shards as
     * {@link #EVERY_SHARD}, and a node that leads none serves it from its replicas.
     */
    BY_CURSOR,
    /** On the shard of the slot that follows its subcommand. */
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
