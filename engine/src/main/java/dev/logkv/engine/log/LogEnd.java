package dev.logkv.engine.log;

/**
 * The end of a log at one point in time.
 *
 * @param usedBytes the end offset of the last record in the newest segment
 * @param nextSequence the sequence number of the next operation
 * @param millis the time at which that record was appended
 */
public record LogEnd(long usedBytes, long nextSequence, long millis) {}
