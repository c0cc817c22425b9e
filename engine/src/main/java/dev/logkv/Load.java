package dev.logkv;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Takes the entries of a {@linkplain Bucket#load bulk load}.
 *
 * <p>Thread-safe, although one thread that puts keys in order is fastest. The source must wait for
 * its threads: once it has returned, {@code put} throws {@link IllegalStateException}.
 *
 * <p>A put with an invalid argument adds nothing. Any other failure of a put fails the whole load,
 * even if the source catches it.
 */
public interface Load {

    /**
     * Where the entries come from.
     *
     * @param <X> type of the checked exceptions that it throws, if any
     */
    @FunctionalInterface
    interface Source<X extends Exception> {

        /**
         * Puts all entries. It is called once.
         *
         * @throws X to give up: nothing is stored, and the caller gets the exception as it is
         */
        void putAll(Load load) throws X;
    }

    /** Adds an entry. Of several with the same key, the last one counts. */
    void put(byte[] key, byte[] value);

    /**
     * Adds an entry that can be read until a moment.
     *
     * @param expiry rounded up to milliseconds; null for an entry that does not expire
     */
    void put(byte[] key, byte[] value, @Nullable Instant expiry);
}
