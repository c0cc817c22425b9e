/**
 * Decides how long log segments are kept after their flush, and recycles or deletes their files. A
 * hold pins segments for a change feed or a backup.
 */
@NullMarked
package dev.logkv.engine.log.retention;

import org.jspecify.annotations.NullMarked;
