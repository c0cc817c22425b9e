/**
 * Bulk loads, which write tables directly and bypass the log, like RocksDB's external file
 * ingestion. {@link dev.logkv.engine.store.load.Loads} is the thread-safe entry point. {@link
 * dev.logkv.engine.store.load.LoadInput} buffers the entries on the loading thread, and worker
 * threads write them through {@code LoadTables}, which sorts them if necessary.
 */
@NullMarked
package dev.logkv.engine.store.load;

import org.jspecify.annotations.NullMarked;
