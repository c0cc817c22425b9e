package dev.logkv.benchmarks.engine;

import org.jspecify.annotations.Nullable;

/** A store as it was at one point in time. Must be closed before its engine. */
public interface EngineSnapshot extends AutoCloseable {

    /** Like {@link Engine#get}. */
    byte @Nullable [] get(byte[] key);

    /** Like {@link Engine#readRange}. */
    byte @Nullable [] readRange(byte[] from, byte[] to, boolean reversed, int limit);

    @Override
    void close();
}
