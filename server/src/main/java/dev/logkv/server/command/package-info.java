/**
 * The command table, and what a handler gets: its arguments, the keyspace and the reply.
 *
 * <p>Everything that is known about a command is in its {@link dev.logkv.server.command.Row}, next
 * to its handler. Dispatch, ACLs, routing, scripts, {@code COMMAND} and the manual read the row,
 * and none of them tests a command's name, because a new command could silently be left out of a
 * separate list of names. A command that needs special treatment gets a {@link
 * dev.logkv.server.command.Flag} or a {@link dev.logkv.server.command.Route}. One declaration of
 * its keys serves both ACLs and a cluster's routing, so the two cannot disagree.
 *
 * <p>The table is filled before the server accepts a client, and any thread may then read it. Rows
 * can also be declared without a server, which is how an ACL file is checked before a store opens.
 */
package dev.logkv.server.command;
