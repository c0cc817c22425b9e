/**
 * Reads a log that may still be growing, possibly in another process. {@code LogTailer} reads a
 * segment, and knows when it has ended. It has two users:
 *
 * <ul>
 *   <li>{@code BatchReader}, through {@code LogWalk}, returns durable batches to change feeds and
 *       backups. It starts anywhere, maps only the segments that it is in, and reports a missing or
 *       short one as a gap or as corruption.
 *   <li>{@code LogFollower} replays every complete record from the manifest's anchor, durable or
 *       not, as a read-only store needs. It keeps all segments, and treats a segment that ends
 *       early as the end of the log, as recovery may.
 * </ul>
 *
 * <p>All are for one engine thread at a time.
 */
@NullMarked
package dev.logkv.engine.log.tailing;

import org.jspecify.annotations.NullMarked;
