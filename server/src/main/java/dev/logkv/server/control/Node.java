package dev.logkv.server.control;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the introspection commands report about a server, apart from its executor.
 *
 * @param store null for a node of a cluster
 * @param address returns the address on which the server listens
 */
public record Node(
        @Nullable LogKV store,
        Durability durability,
        Supplier<InetSocketAddress> address,
        Compactions compactions) {}
