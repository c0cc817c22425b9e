package dev.logkv.kafka.streams.differential;

/** The kinds of topology that {@link Topologies} builds. */
enum Shape {
    AGGREGATIONS,
    TUMBLING,
    TUMBLING_FINAL,
    HOPPING,
    HOPPING_FINAL,
    SLIDING,
    SLIDING_FINAL,
    SESSIONS,
    SESSIONS_FINAL,
    SUPPRESSED,
    STREAM_JOIN,
    TABLE_JOINS,
    FOREIGN_KEY_JOIN,
    VERSIONED_JOINS,
    PROCESSOR;

    boolean hasVersionedStore() {
        return this == VERSIONED_JOINS || this == PROCESSOR;
    }
}
