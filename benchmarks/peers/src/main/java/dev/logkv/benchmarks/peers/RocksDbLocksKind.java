package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import java.nio.file.Path;
import java.util.Set;

/** The benchmark engine for RocksDB with pessimistic transactions and their default options. */
public final class RocksDbLocksKind extends RocksDbKind {

    public RocksDbLocksKind() {
        super("rocksdb-locks", "RocksDB TransactionDB", /* transactional= */ true);
    }

    @Override
    public Set<Capability> variantFor() {
        return Set.of(Capability.TRANSACTION);
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return RocksDbTransactions.withLocks(directory, scale);
    }
}
