/**
 * The value log: the files that contain the large values that tables point to. These are log
 * segments that outlive their flush, and value segments that flushes and compactions write with
 * {@code ValueSegmentWriter}. {@code ValueSegment} reads both kinds, and {@code ValueSegments}
 * resolves value pointers; both are thread-safe.
 */
@NullMarked
package dev.logkv.engine.log.values;

import org.jspecify.annotations.NullMarked;
