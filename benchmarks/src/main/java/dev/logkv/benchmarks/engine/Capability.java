package dev.logkv.benchmarks.engine;

/** What not every engine can do. A workload that needs it is shown as "-" for the others. */
public enum Capability {

    /** Walks over the entries in the order of their keys. */
    ORDER,

    /** Walks backwards, too. */
    REVERSE,

    /** Stores several entries, all or none. */
    BATCH,

    /** Returns from a put when it is on the device. */
    SYNC,

    /** Reads and writes as one step, whatever other threads do. */
    TRANSACTION,

    /** Reads and deletes the entries between two keys. */
    RANGES,

    /** Keeps a snapshot open for any number of writes. */
    SNAPSHOT,

    /** Takes a checkpoint while other threads write. */
    CHECKPOINT,

    /** Takes incremental backups while other threads write. */
    BACKUP,

    /** Has a bulk-load API for sorted entries. */
    BULK_LOAD,

    /** Is LogKV, and offers its whole API: buckets, expiry, maps, long transactions. */
    LOGKV_API
}
