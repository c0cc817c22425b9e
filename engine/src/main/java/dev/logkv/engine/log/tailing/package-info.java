/**
 * Reads a log that may still be growing, possibly in another process. {@code BatchReader} returns
 * durable batches to change feeds and backups. {@code LogFollower} replays every complete record,
 * durable or not, as a read-only store needs. Both are for one engine thread at a time.
 */
@NullMarked
package dev.logkv.engine.log.tailing;

import org.jspecify.annotations.NullMarked;
