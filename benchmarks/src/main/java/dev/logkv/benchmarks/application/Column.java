package dev.logkv.benchmarks.application;

/** A key space of the application: a bucket in LogKV, and a column family in RocksDB. */
public enum Column {
    ACCOUNTS(70),
    /** The nodes of the state tree. */
    NODES(400),
    /** The bodies of blocks, which never change. */
    BODIES(60_000);

    final int valueBytes;

    Column(int valueBytes) {
        this.valueBytes = valueBytes;
    }
}
