package dev.logkv.engine.fs;

import java.io.IOException;

/**
 * A file whose writes are durable when they return. Not thread-safe, but not limited to engine
 * threads: an interrupt neither aborts a write nor closes the file.
 */
public interface SyncedOutput extends AutoCloseable {

    /**
     * Writes bytes at an offset and makes them durable. Other writes to the file are not synced.
     *
     * @throws IOException if the write or the sync failed; the caller cannot tell which
     */
    void write(long offset, byte[] bytes) throws IOException;

    /** Closes the file. Idempotent. */
    @Override
    void close() throws IOException;
}
