/**
 * The write-ahead log, which is also the value log: a chain of preallocated, memory-mapped segment
 * files. A record is one atomic batch with a checksum. Records are appended to the newest (active)
 * segment, and older segments are sealed. Memtables and value pointers refer to bytes in the
 * segments instead of copying them.
 *
 * <p>This package has the file format (docs/format/log.md) and the append path. Start with {@code
 * Log}, {@code Segment} and {@code RecordScanner}. Appends require the store's write lock; appended
 * records are immutable and are read without a lock.
 *
 * <p>Each sub-package builds on this one and may use those listed before it:
 *
 * <ul>
 *   <li>{@code retention} creates segment files, and keeps, recycles or deletes them after their
 *       flush.
 *   <li>{@code values} reads and writes the large values that tables point to.
 *   <li>{@code recovery} replays the log at open, and for verification and repair.
 *   <li>{@code tailing} reads a log that may still be growing.
 * </ul>
 */
@NullMarked
package dev.logkv.engine.log;

import org.jspecify.annotations.NullMarked;
