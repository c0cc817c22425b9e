package dev.logkv.server.rank;

import dev.logkv.Range;
import org.jspecify.annotations.Nullable;

/**
 * The range of a score index that contains a {@link Target}.
 *
 * @param to the exclusive end, or null for the end of the index
 * @param rank the number of keys before the range
 * @param count the number of keys in the range. If it is 0, {@code from} and {@code rank} are the
 *     query's exact answer
 * @param isLarge whether the range should be split into smaller leaves of the {@link RankTree}
 *     instead of being scanned for each query
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Span(byte[] from, byte @Nullable [] to, long rank, long count, boolean isLarge) {
    /** A key that precedes all keys of a score index. */
    static final byte[] START = new byte[Long.BYTES];

    static Span whole(long size) {
        return new Span(START, null, 0, size, true);
    }

    static Span answer(byte[] key, long rank) {
        return new Span(key, key, rank, 0, false);
    }

    /** Returns whether scanning the range would delay other clients. */
    boolean isLong() {
        return isLarge && count > Division.STEP_KEYS;
    }

    Range range(boolean isReversed) {
        return isReversed ? Range.of(from, to).reversed() : Range.of(from, to);
    }
}
