package dev.logkv.benchmarks.engine;

/** An iterator over entries, initially positioned before the first. Not thread-safe. */
public interface EntryCursor extends AutoCloseable {

    /** Moves to the next entry; returns false at the end. */
    boolean next();

    /** Returns a copy of the key. */
    byte[] key();

    /** Returns a copy of the value. */
    byte[] value();

    @Override
    void close();
}
