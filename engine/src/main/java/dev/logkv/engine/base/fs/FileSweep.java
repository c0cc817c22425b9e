package dev.logkv.engine.base.fs;

import java.io.IOException;

/**
 * Verifies the checksums of an immutable file, a few parts at a time. It uses read calls instead of
 * the file's mapping: the pages do not enter the process's resident set, and the kernel evicts
 * pages that were read once before those that are in use. Engine threads only.
 */
public interface FileSweep {

    /** Returned by {@link #verify} if the file may be corrupt. */
    long MISMATCH = -1;

    /** Returns an offset at or after the given one at which {@link #verify} can start. */
    default long startAfter(long offset) throws IOException {
        return offset;
    }

    /**
     * Verifies the parts that start in a range.
     *
     * @param from 0, or the result of an earlier call or of {@link #startAfter}
     * @return the offset at which to continue, the file's length if the whole file is done, or
     *     {@link #MISMATCH}
     */
    long verify(StoreFile file, long from, long to) throws IOException;
}
