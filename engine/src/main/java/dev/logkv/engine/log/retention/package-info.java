/**
 * The life cycle of log segment files. {@code SegmentFactory} creates them, and {@code
 * FinishedSegments} keeps, recycles or deletes them after their flush. A {@code Hold} pins flushed
 * segments for a change feed or a backup, and a reader whose segments are gone gets a {@code
 * LogGap}. {@code LoadedFiles} keeps the tables of bulk loads for the same readers. File access is
 * for engine threads only.
 */
@NullMarked
package dev.logkv.engine.log.retention;

import org.jspecify.annotations.NullMarked;
