package dev.logkv.engine.base.entry;

import java.util.function.IntToLongFunction;

/** Verifies single operations of a log segment. Thread-safe. */
public interface LogVerifier {

    /**
     * Verifies an operation that has been published.
     *
     * @param number the operation's index in the segment: its sequence number minus the segment's
     *     first sequence number
     * @param offsets maps this number, and each lower one, to the operation's offset
     * @param withValue false if the header and the key are enough
     * @throws dev.logkv.LogKVException.Corruption if it is corrupt
     */
    void verify(int number, IntToLongFunction offsets, boolean withValue);

    /**
     * Positions a view at a verified copy of an operation, if one copy can serve both the checksum
     * and the reader. That is so for the first operation of a short record, and for a record's only
     * operation.
     *
     * @param bytesMax the length of the longest record to copy
     * @return false if the caller must {@link #verify} the operation, which also reports corruption
     */
    boolean readCopy(int number, long offset, int bytesMax, Operation view);
}
