package dev.logkv.benchmarks.engine;

/** An optional feature of an engine. Engines that lack it skip the workloads that need it. */
public enum Capability {

    /** Scans in key order. */
    ORDER,

    /** Scans in reverse key order. */
    REVERSE,

    /** Writes atomic batches. */
    BATCH,

    /** Offers puts that are durable when they return. */
    SYNC,

    /** Runs read-modify-write transactions. */
    TRANSACTION,

    /** Runs transactions, including read-only ones, on the same entries as plain gets and puts. */
    MIXED_TRANSACTION,

    /** Reads and deletes the entries between two keys. */
    RANGES,

    /** Keeps a snapshot open for any number of writes. */
    SNAPSHOT,

    /** Compacts the whole store on request. */
    COMPACT,

    /** Is LogKV, and offers its whole API: buckets, expiry, maps, long transactions. */
    LOGKV_API
}
