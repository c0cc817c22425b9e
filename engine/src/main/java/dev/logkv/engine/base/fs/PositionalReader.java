package dev.logkv.engine.base.fs;

import java.io.IOException;

/**
 * A file that is open for positional reads. Any number of threads may use it at once, including
 * application threads: an interrupt neither closes it nor ends a read.
 */
public interface PositionalReader {

    /** Fills an array from an offset. Returns false if the file ends before that. */
    boolean read(long offset, byte[] target) throws IOException;

    /** Returns whether reads are known to use the page cache, even if direct I/O was requested. */
    default boolean fillsPageCache() {
        return false;
    }

    /** Closes the file, after the reads in progress. Later reads fail. */
    void close();
}
