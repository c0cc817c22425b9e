package dev.logkv.server.spi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;

/** The service that the cluster module provides. */
public interface ClusterProvider {
    /** Returns whether a directory belongs to a member. This works without the cluster module. */
    static boolean isMember(Path directory) {
        return Files.exists(directory.resolve("node").resolve("identity"));
    }

    /** Returns the provider of the cluster module, if that is present. */
    static Optional<ClusterProvider> find() {
        return ServiceLoader.load(ClusterProvider.class).findFirst();
    }

    /**
     * Runs an election and some replication on loopback ports, so that the JVM has that code ready
     * for a real node. It leaves files in a scratch directory.
     */
    void warmUp(Path scratch) throws IOException;

    /**
     * Returns the address recorded in a member's directory, or empty if the directory is not a
     * member's.
     */
    Optional<NodeAddress> recordedAddress(Path directory);

    /**
     * Opens a node's directory, binds its Raft port, and founds or joins a cluster if asked to.
     *
     * @throws IllegalStateException if the directory or the cluster does not allow that
     * @throws java.io.UncheckedIOException if a file, the port or the member to join is not
     *     accessible
     */
    Cluster open(NodeSettings settings);
}
