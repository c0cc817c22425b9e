package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.EngineSnapshot;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/** Adapts a RocksDB snapshot to the interface through which benchmarks read snapshots. */
final class RocksDbSnapshot implements EngineSnapshot {

    private final RocksDB db;
    private final Snapshot snapshot;
    private final ReadOptions reads = new ReadOptions();

    RocksDbSnapshot(RocksDB db) {
        this.db = db;
        this.snapshot = db.getSnapshot();
        reads.setSnapshot(snapshot);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return RocksDbEngine.get(db, reads, key);
    }

    @Override
    public byte @Nullable [] readRange(byte[] from, byte[] to, boolean reversed, int limit) {
        return RocksDbRanges.read(db, reads, from, to, reversed, limit);
    }

    @Override
    public void close() {
        reads.close();
        db.releaseSnapshot(snapshot);
    }
}
