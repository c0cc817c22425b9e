package dev.logkv;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Receives the entries of a {@linkplain Bucket#load bulk load}.
 *
 * <p>A load is thread-safe, but a single thread that puts keys in sorted order is fastest. The
 * source must wait for any threads that it uses: once it has returned, {@code put} throws {@link
 * IllegalStateException}.
 *
 * <p>A put with an invalid argument adds nothing. Any other failure of a put fails the entire load,
 * even if the source catches the exception.
 */
public interface Load {

    /**
     * The callback that supplies the entries of a bulk load.
     *
     * @param <X> the type of checked exception that it throws, if any
     */
    @FunctionalInterface
    interface Source<X extends Exception> {

        /**
         * Puts all entries. Called once.
         *
         * @throws X to abort the load; nothing is stored, and the exception propagates unchanged
         */
        void putAll(Load load) throws X;
    }

    /** Adds an entry. If a key is put more than once, the last put wins. */
    void put(byte[] key, byte[] value);

    /**
     * Adds an entry that expires at an instant.
     *
     * @param expiry rounded up to milliseconds; null for an entry that does not expire
     */
    void put(byte[] key, byte[] value, @Nullable Instant expiry);
}
