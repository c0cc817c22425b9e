package dev.logkv.cluster.node;

import dev.logkv.LogKV;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.server.spi.ReplicaReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Reads the state of replicas from a node's files. The command line loads this class as a service.
 */
public final class ReplicaFiles implements ReplicaReader {
    /** For {@link java.util.ServiceLoader}. */
    public ReplicaFiles() {}

    @Override
    public Shard shard(Path store) {
        try (LogKV opened = LogKV.openReadOnly(store)) {
            return ReplicaStore.describe(opened);
        }
    }

    @Override
    public Optional<Instant> lastCurrent(Path node, int shard) throws IOException {
        return DiskProbe.lastCurrent(node, shard);
    }
}
