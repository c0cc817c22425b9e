/**
 * The value log: segments that outlive their flush because tables point to large values in them,
 * and the segments that compaction writes for relocated values.
 */
@NullMarked
package dev.logkv.engine.log.values;

import org.jspecify.annotations.NullMarked;
