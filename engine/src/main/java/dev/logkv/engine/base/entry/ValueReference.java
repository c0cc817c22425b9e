package dev.logkv.engine.base.entry;

/**
 * The amount of data in one segment that a table references through value pointers. It counts whole
 * operations, keys included, so that a segment with no dead values counts as full.
 *
 * @param segment the segment id; see {@link SegmentId}
 * @param count the number of operations
 * @param bytes their total size, including values
 */
public record ValueReference(long segment, long count, long bytes) {}
