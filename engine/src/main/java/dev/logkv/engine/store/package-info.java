/**
 * The top layer of the engine, which implements the public API. {@link
 * dev.logkv.engine.store.StoreOpener} recovers a store, {@code StoreAssembly} wires its components
 * together, and {@code StoreCloser} shuts it down. {@code Store}, {@code StoreBucket} and their
 * peers validate arguments and delegate to the read and write paths; {@code StoreTransaction} adds
 * optimistic transactions. Stores, buckets, batches, snapshots, transactions and feeds are
 * thread-safe; cursors are not.
 */
@NullMarked
package dev.logkv.engine.store;

import org.jspecify.annotations.NullMarked;
