package dev.logkv.cli.record;

import java.io.Closeable;
import java.io.IOException;

/** Writes key-value records to a file. Not thread-safe. */
public interface RecordWriter extends Closeable {

    /** Writes one record. */
    void write(byte[] key, byte[] value) throws IOException;
}
