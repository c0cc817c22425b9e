package dev.logkv.server.control;

import dev.logkv.Durability;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Cluster;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the introspection commands report about how a server was set up.
 *
 * @param cluster null for a standalone server
 * @param address returns the address on which the server listens
 * @param ioThreads the threads for sockets, including the server's loop
 */
public record Deployment(
        Stores stores,
        @Nullable Cluster cluster,
        Durability durability,
        Supplier<InetSocketAddress> address,
        int ioThreads,
        Compactions compactions) {}
