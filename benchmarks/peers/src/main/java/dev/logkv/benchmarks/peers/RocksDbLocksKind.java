package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/** RocksDB with pessimistic transactions and their default options. */
public final class RocksDbLocksKind extends RocksDbKind {

    @Override
    public String name() {
        return "rocksdb-locks";
    }

    @Override
    public String title() {
        return "RocksDB TransactionDB";
    }

    @Override
    public Set<Capability> capabilities() {
        return EnumSet.complementOf(EnumSet.of(Capability.LOGKV_API));
    }

    @Override
    public boolean isForTransactions() {
        return true;
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return RocksDbTransactions.withLocks(directory, scale);
    }
}
