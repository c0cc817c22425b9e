package dev.logkv.server.command;

import dev.logkv.server.keyspace.Keyspace;
import java.util.function.BiFunction;

/**
 * The members of its only key that a request names, which can thus be read before it runs. A wrong
 * position costs only a needless read.
 *
 * @param positions the arguments that are members
 * @param elementKey returns the key of a member's element, which the handler then reads and writes
 */
public record Members(KeyPositions positions, BiFunction<Keyspace, byte[], byte[]> elementKey) {}
