/**
 * The {@code migrate} command, which copies one server or cluster to another over the Redis
 * protocol. It runs on one thread, so no class here is thread-safe.
 */
@NullMarked
package dev.logkv.cli.migrate;

import org.jspecify.annotations.NullMarked;
