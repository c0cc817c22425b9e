/**
 * How a server is deployed, and what runs beside its lanes (the serial executors of commands):
 * backups, manual compactions and the shutdown.
 *
 * <p>The subpackages have the commands that work on a connection or on the server itself. They run
 * on the event loop, in whichever lane routing has chosen, so a command that changes shared state
 * must work in any lane.
 *
 * <p>A savepoint undoes writes and events, but not the server's own state, and any of these
 * commands may be part of a transaction that fails later. A handler therefore chooses one of three
 * ways. It validates first and then changes the session, which {@code EXEC} saves and restores as a
 * whole. It registers the reversal of its change with {@link
 * dev.logkv.server.lane.Execution#onUndo}. Or it defers the change until the outermost command has
 * succeeded.
 *
 * <p>No handler may block the loop. One that needs a file or another node uses {@link
 * dev.logkv.server.lane.Execution#replyLater}, and only its own client waits. A manual compaction
 * has a thread of its own.
 */
package dev.logkv.server.control;
