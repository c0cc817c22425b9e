/**
 * Checkpoints: consistent copies of a store that is in use. {@link
 * dev.logkv.engine.copy.Checkpointer} hard-links the immutable files and copies the tail of the
 * log. {@link dev.logkv.engine.copy.StoredState} captures a consistent state from the files alone,
 * for backups and read-only stores. File I/O runs on engine threads.
 */
@NullMarked
package dev.logkv.engine.copy;

import org.jspecify.annotations.NullMarked;
