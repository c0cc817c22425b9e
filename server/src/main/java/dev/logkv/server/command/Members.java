package dev.logkv.server.command;

import dev.logkv.server.keyspace.Keyspace;
import java.util.function.BiFunction;

/**
 * Describes which arguments of a single-key command name collection members, such as hash fields,
 * so that the members can be prefetched. A wrong position costs only a needless read.
 *
 * @param positions the arguments that are members
 * @param elementKey maps a member to the key under which its collection stores it
 */
public record Members(KeyPositions positions, BiFunction<Keyspace, byte[], byte[]> elementKey) {}
