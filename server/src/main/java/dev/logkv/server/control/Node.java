package dev.logkv.server.control;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import java.net.InetSocketAddress;
import java.util.function.Supplier;

/**
 * What the introspection commands report about a server, apart from its executor.
 *
 * @param address returns the address on which the server listens
 */
public record Node(LogKV store, Durability durability, Supplier<InetSocketAddress> address) {}
