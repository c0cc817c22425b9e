package dev.logkv.engine.base.fs;

import java.io.IOException;

/**
 * Writes to a file with write calls that application threads may make: an interrupt neither aborts
 * a write nor closes the file. Mappings of the file see each write immediately. Not thread-safe.
 */
public interface UninterruptibleOutput extends AutoCloseable {

    /**
     * Writes a part of an array at an offset of the file. If the output was {@linkplain
     * Directory#openOutput opened as synced}, these bytes are durable on return, but other writes
     * to the file are not.
     *
     * @param from the index of the first byte in the array
     * @param count the number of bytes
     * @throws IOException if the write or the sync failed; the caller cannot tell which
     */
    void write(long offset, byte[] bytes, int from, int count) throws IOException;

    /** Closes the file. Idempotent. */
    @Override
    void close() throws IOException;
}
