package dev.logkv.engine.serving;

import dev.logkv.Bucket;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The methods that every {@link Bucket} of a store has for the server. */
public interface ServingBucket extends Bucket {

    /**
     * Like {@link #getAll}, but never waits for the disk, and copies only values of up to {@code
     * valueBytesMax} bytes. An event loop can thus look up the keys of many requests together, and
     * pass those that are on disk to other threads. The result has one element for each key, in the
     * order of {@code keys}.
     */
    List<Peek> peekAll(List<byte[]> keys, int valueBytesMax);

    /**
     * Reads a value like {@link #read(byte[], Function)}, but also treats it as absent if it
     * expires at or before an instant. This is useful if the caller's clock is ahead of the
     * {@linkplain dev.logkv.Options.Builder#expiryClock expiry clock}; a value that has expired by
     * that clock stays absent even for an earlier instant.
     */
    <R extends @Nullable Object> @Nullable R read(
            byte[] key, Instant liveAt, Function<? super MemorySegment, ? extends R> reader);

    /**
     * Throws {@link IllegalStateException} if a put would bypass an index that refuses it, so that
     * the caller can refuse one request instead of a whole batch.
     */
    void checkPut();

    /**
     * Returns how long a caller that {@linkplain ServingBatch#deferThrottling throttles itself}
     * should withhold its writes to any bucket before it asks again; zero if it may write now. A
     * write may still wait for the write lock, the next log segment or disk space. Once a stall has
     * exceeded its timeout, the result is zero, and such a caller's writes fail at once. The call
     * is cheap and never waits.
     */
    Duration writeDelay();
}
