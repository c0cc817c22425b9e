package dev.logkv;

import org.jspecify.annotations.Nullable;

/**
 * A codec for composite keys, which supports prefix scans over their leading parts. {@link
 * KeyCodec#ofRecord} and {@link KeyCodec#ofTuple} create instances, which are thread-safe if the
 * codecs of their parts are.
 *
 * @param <T> the key type: a record or a list
 */
public interface TupleCodec<T> extends KeyCodec<T> {

    /**
     * Returns the byte prefix of exactly those keys that have the given leading parts. Pass it to
     * {@link Range#prefix} to scan them. Parts must match completely: {@code prefix("a")} matches
     * the key ("a", "b"), but not ("ab", "").
     *
     * @param firstParts any number of leading parts, from none to all
     * @throws IllegalArgumentException if there are more parts than a key has, or if a part has the
     *     wrong type: a part for {@link KeyCodec#ofLong()} must be {@code 5L}, not {@code 5}
     */
    byte[] prefix(@Nullable Object... firstParts);

    /** Returns a codec for the reverse order, in which every part is reversed. */
    @Override
    TupleCodec<T> reversed();
}
