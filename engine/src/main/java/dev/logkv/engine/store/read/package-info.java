/**
 * The read path: point reads, multi-gets, scans and snapshots over the memtables and sorted runs of
 * a store. Start with {@link dev.logkv.engine.store.read.ReadPath}, which searches the immutable
 * {@link dev.logkv.engine.store.read.View} that {@link dev.logkv.engine.store.read.ReadState}
 * publishes. The package also has the read sets and conflict checks of transactions, skip hints,
 * and the store's closed or read-only status.
 *
 * <p>Reads run on the caller's thread and never take the write lock. Cursors are not thread-safe.
 */
@NullMarked
package dev.logkv.engine.store.read;

import org.jspecify.annotations.NullMarked;
