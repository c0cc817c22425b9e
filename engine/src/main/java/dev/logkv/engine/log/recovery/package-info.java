/**
 * Replays the write-ahead log when a store opens. {@code LogRecovery} is the entry point. {@code
 * LogInspection} finds the end of the log and distinguishes a torn tail from corruption, and {@code
 * TornTailRepair} truncates the tail. Verification and repair use {@code StoredLog} and {@code
 * LogSalvage}, which modify nothing. The classes are not thread-safe and run on engine threads.
 */
@NullMarked
package dev.logkv.engine.log.recovery;

import org.jspecify.annotations.NullMarked;
