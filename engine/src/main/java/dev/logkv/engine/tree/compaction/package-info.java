/**
 * Flush and compaction logic: turns memtables into tables (SSTables) and compacts sorted runs with
 * lazy leveling. The subpackage {@code policy} chooses the next step, {@code Flusher} and {@code
 * Compactor} write the tables, and {@code Retention} decides which entries are kept. They return a
 * version edit, which the background tasks in {@code store.background} install; one flush and one
 * compaction step may run concurrently.
 *
 * <p>A <i>compaction</i> merges adjacent <i>source</i> runs into the <i>target</i> run directly
 * below them. It proceeds in key order in <i>steps</i>, each of which is one durable version edit.
 * A table that a step has consumed only in part is <i>cut</i>: the version records a new first key
 * for it, and the file is unchanged.
 */
@NullMarked
package dev.logkv.engine.tree.compaction;

import org.jspecify.annotations.NullMarked;
