/**
 * What the server needs beyond the public API, because its event loop must not wait and its stores
 * are replicated. The server casts the engine's buckets, snapshots and batches to the interfaces
 * here.
 */
@NullMarked
package dev.logkv.engine.serving;

import org.jspecify.annotations.NullMarked;
