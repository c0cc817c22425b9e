/**
 * Checkpoints: consistent copies of a store that is in use. {@link
 * dev.logkv.engine.store.checkpoint.Checkpointer} hard-links the immutable files and copies the
 * tail of the log. {@link dev.logkv.engine.store.checkpoint.StoredState} captures a consistent
 * state from the files alone, for backups and read-only stores. File I/O runs on engine threads.
 */
@NullMarked
package dev.logkv.engine.store.checkpoint;

import org.jspecify.annotations.NullMarked;
