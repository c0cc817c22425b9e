/** The command table, and what a handler gets: its arguments, the keyspace and the reply. */
package dev.logkv.server.command;
