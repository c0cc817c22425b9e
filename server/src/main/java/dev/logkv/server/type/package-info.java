/**
 * The commands on stored data. Each Redis type has a package below this one, with its command
 * declarations, its handlers and the layout of its value; this one has the options and steps that
 * they share.
 *
 * <p>A handler uses nothing but its {@link dev.logkv.server.command.Call}: no store, clock or
 * socket. Its writes go to a write buffer, so it neither knows nor cares whether they are committed
 * to one store or replicated, and a replica applies them without running the handler. That is why a
 * handler may be random or depend on the time, and why it may throw after it has written.
 *
 * <p>A value class is a short-lived view of one key's {@link dev.logkv.server.keyspace.Item}. It
 * keeps nothing between commands, so a rollback has no cache to invalidate. A small value is stored
 * in its key's entry, where it costs one lookup. A large value is split into separate entries
 * (<i>elements</i>) keyed by a numeric id, so a change rewrites little, and a rename rewrites only
 * the key's entry. The bytes are in docs/format/server.md.
 */
package dev.logkv.server.type;
