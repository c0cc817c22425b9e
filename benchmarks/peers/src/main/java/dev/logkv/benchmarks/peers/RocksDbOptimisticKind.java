package dev.logkv.benchmarks.peers;

import dev.logkv.benchmarks.engine.Capability;
import dev.logkv.benchmarks.engine.Engine;
import dev.logkv.benchmarks.engine.Scale;
import java.nio.file.Path;
import java.util.Set;

/** The benchmark engine for RocksDB with optimistic transactions. */
public final class RocksDbOptimisticKind extends RocksDbKind {

    public RocksDbOptimisticKind() {
        super("rocksdb-optimistic", "RocksDB OptimisticTransactionDB", /* transactional= */ true);
    }

    @Override
    public Set<Capability> variantFor() {
        return Set.of(Capability.TRANSACTION);
    }

    @Override
    public Engine open(Path directory, Scale scale) {
        return RocksDbTransactions.optimistic(directory, scale);
    }
}
