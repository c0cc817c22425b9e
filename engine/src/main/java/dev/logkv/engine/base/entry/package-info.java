/**
 * The data model shared by the log, memtables and tables. {@link
 * dev.logkv.engine.base.entry.Operation} decodes a put or tombstone in place, and {@link
 * dev.logkv.engine.base.entry.Keys} defines the key order. {@link
 * dev.logkv.engine.base.entry.RangeDeletions} indexes range tombstones. {@link
 * dev.logkv.engine.base.entry.EntryCursor} is the internal iterator, and {@link
 * dev.logkv.engine.base.entry.MergingCursor} merges several of them. Cursors and operations are not
 * thread-safe.
 */
@NullMarked
package dev.logkv.engine.base.entry;

import org.jspecify.annotations.NullMarked;
