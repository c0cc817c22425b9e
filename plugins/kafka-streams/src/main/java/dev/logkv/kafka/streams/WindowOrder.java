package dev.logkv.kafka.streams;

/**
 * The order in which a window store returns the windows of several keys. Each constant corresponds
 * to one of Kafka's RocksDB window stores.
 */
enum WindowOrder {
    /** By slice, key and time. */
    KEY,
    /** By time and key. */
    TIME,
    /**
     * As {@link #KEY} for a range of keys; as {@link #TIME} for {@code fetchAll} and {@code all}.
     */
    TIME_EXCEPT_KEY_RANGES
}
