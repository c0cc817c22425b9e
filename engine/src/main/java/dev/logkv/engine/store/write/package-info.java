/**
 * The write path: appends records to the write-ahead log, indexes them in the memtable and
 * publishes their sequence numbers. Start with {@link dev.logkv.engine.store.write.WritePath} for
 * buffered writes and {@link dev.logkv.engine.store.write.GroupCommit} for synced writes. The
 * package also prepares and rolls segments, throttles and stalls writers, and reclaims memory and
 * files that no reader can reach.
 *
 * <p>One write lock per store serializes all writes. Readers never take it. Writers do not hold it
 * while they are throttled, stalled on the memory budget or waiting for disk space.
 */
@NullMarked
package dev.logkv.engine.store.write;

import org.jspecify.annotations.NullMarked;
