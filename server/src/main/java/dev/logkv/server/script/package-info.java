/**
 * Scripts and functions: the stored libraries, the caches of compiled code, and the commands that a
 * running script calls. Functions run on the event loop, because all shards share their variables.
 * Scripts also run on shard threads, in the interpreters of a pool. The interpreter itself is
 * behind {@link dev.logkv.server.spi.Interpreter}.
 *
 * <p>Each {@code redis.call} is a command nested in the command that runs the script, with its own
 * savepoint and permission check. A script's writes are therefore ordinary writes in one batch.
 * They commit atomically, replicas never run Lua, and a script need not be deterministic. A script
 * that exceeds a limit is undone with the outer savepoint, which is why the server can abort a
 * script that has written, also for {@code SCRIPT KILL}.
 */
package dev.logkv.server.script;
