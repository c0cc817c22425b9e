package dev.logkv.server.http;

/** A number that is sampled: either a counter, which grows, or a gauge. */
enum Quantity {
    COMMANDS(true),
    ERRORS(true),
    FAILED_COMMITS(true),
    REJECTED_CONNECTIONS(true),
    EVICTED_CLIENTS(true),
    APPENDED_BYTES(true),
    FLUSHED_BYTES(true),
    COMPACTED_BYTES(true),
    THROTTLED_SECONDS(true),
    STALLED_SECONDS(true),
    CACHE_HITS(true),
    CACHE_MISSES(true),
    DISK_READS(true),
    DISK_READ_SECONDS(true),
    DISK_READS_IN_FLIGHT(false),
    PARKED_CLIENTS(false),
    LOOP_DELAY_SECONDS(false),
    CLIENTS(false),
    BLOCKED_CLIENTS(false),
    HEAP_BYTES(false),
    MEMTABLE_BYTES(false),
    DISK_BYTES(false),
    RECLAIMABLE_BYTES(false),
    TABLE_BYTES(false),
    /** The largest lag of any replica in the cluster. */
    LAG_ENTRIES(false),
    /** The largest lag of this node's replicas. */
    OWN_LAG_ENTRIES(false);

    private final boolean isCounter;

    Quantity(boolean isCounter) {
        this.isCounter = isCounter;
    }

    boolean isCounter() {
        return isCounter;
    }
}
