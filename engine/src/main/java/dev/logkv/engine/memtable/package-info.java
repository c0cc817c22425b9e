/**
 * The memtable: an in-memory index of one log segment. Unlike a RocksDB memtable it stores offsets
 * into the log, not keys and values. {@link dev.logkv.engine.memtable.Memtable} answers point reads
 * from an off-heap hash table; the key order for scans and flushes is built only on demand.
 *
 * <p>There is one writer, which holds the store's write lock, and any number of concurrent readers.
 */
@NullMarked
package dev.logkv.engine.memtable;

import org.jspecify.annotations.NullMarked;
