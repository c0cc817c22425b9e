/**
 * Replays the log when a store opens: finds its end, truncates a torn tail and rejects corruption.
 * Verification and repair read the log with the same classes.
 */
@NullMarked
package dev.logkv.engine.log.recovery;

import org.jspecify.annotations.NullMarked;
