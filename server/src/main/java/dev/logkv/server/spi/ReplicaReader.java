package dev.logkv.server.spi;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The service with which tools read a replica's files. Its node may be running. */
public interface ReplicaReader {
    /**
     * A store's place in its cluster.
     *
     * @param split the time at which a split moved the slots just above {@code slots} to a new
     *     shard, or null if there was no such split
     */
    record Shard(UUID cluster, int number, SlotRange slots, @Nullable Instant split) {}

    /** Returns the cluster module's reader. */
    static ReplicaReader load() {
        return ServiceLoader.load(ReplicaReader.class)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "a cluster's files need dev.logkv:logkv-cluster on the class path"));
    }

    /**
     * Returns the shard that a store belongs to. A store that was never a replica is reported as
     * the only shard.
     */
    Shard shard(Path store);

    /**
     * Returns when a replica was last up to date, or nothing if it has not been since its node
     * started.
     *
     * @throws java.nio.file.NoSuchFileException if the node's release does not record that
     */
    Optional<Instant> lastCurrent(Path node, int shard) throws IOException;
}
