package dev.logkv.engine.store;

import dev.logkv.Expiry;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.Operation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Validates and converts the arguments of public methods, before anything is written. */
final class Arguments {

    private static final byte[] NONE = {};

    private Arguments() {}

    static void checkKey(byte[] key) {
        if (key.length > LogKV.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "key is %,d bytes; must be at most %,d",
                            key.length,
                            LogKV.KEY_BYTES_MAX));
        }
    }

    static void checkValue(byte[] value) {
        if (value.length > LogKV.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "value is %,d bytes; must be at most %,d",
                            value.length,
                            LogKV.VALUE_BYTES_MAX));
        }
    }

    /** Decodes a counter; an absent value counts as 0. */
    static long counter(byte @Nullable [] value) {
        if (value == null) {
            return 0;
        }
        if (value.length != Long.BYTES) {
            throw new IllegalArgumentException(
                    "a counter must be 8 bytes, but the value of this key has length "
                            + value.length);
        }
        return ByteBuffer.wrap(value).getLong();
    }

    /** Returns the expiry time for a time to live that starts now, rounded up to milliseconds. */
    static long expiryMillis(Duration timeToLive, long nowMillis) {
        if (timeToLive.isZero() || timeToLive.isNegative()) {
            throw new IllegalArgumentException(
                    "time to live of " + timeToLive + " is invalid; must be greater than zero");
        }
        try {
            long roundUp = timeToLive.toNanosPart() % 1_000_000 == 0 ? 0 : 1;
            return Math.addExact(nowMillis, Math.addExact(timeToLive.toMillis(), roundUp));
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "time to live of "
                            + timeToLive
                            + " overflows a timestamp in milliseconds: put the value"
                            + " without a time to live",
                    e);
        }
    }

    /** Converts an expiry time to epoch milliseconds, rounding up. */
    static long expiryMillis(Instant expiry) {
        try {
            long millis = expiry.toEpochMilli();
            long roundUp = Instant.ofEpochMilli(millis).isBefore(expiry) ? 1 : 0;
            return Math.max(0, Math.addExact(millis, roundUp));
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "expiry at "
                            + expiry
                            + " overflows a timestamp in milliseconds: put the value"
                            + " without an expiry",
                    e);
        }
    }

    /** Returns when an updated value expires, or {@link Operation#NEVER}. */
    static long expiryMillis(Expiry expiry, @Nullable Instant present, long nowMillis) {
        Instant next = expiry.resolve(present, Instant.ofEpochMilli(nowMillis));
        return next == null ? Operation.NEVER : expiryMillis(next);
    }

    /** Validates the range of a range deletion, which must not have a limit. */
    static void checkDeletable(Range range) {
        if (range.limit() != Long.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "%s has a limit, but deleteRange removes whole ranges: remove the limit"
                            .formatted(range));
        }
        checkKey(lowerBound(range));
        checkKey(upperBound(range));
    }

    /** Returns whether a range can contain no key. */
    static boolean isEmpty(Range range) {
        byte[] to = range.to();
        return to != null && Arrays.compareUnsigned(lowerBound(range), to) >= 0;
    }

    /** Returns the inclusive lower bound of a range deletion. */
    static byte[] lowerBound(Range range) {
        byte[] from = range.from();
        return from == null ? NONE : from;
    }

    /**
     * Returns the exclusive upper bound of a range deletion, or an empty array if it is unbounded.
     */
    static byte[] upperBound(Range range) {
        byte[] to = range.to();
        return to == null ? NONE : to;
    }

    /**
     * Returns the given expiry. Without one, a put removes its entry's expiry, and an update keeps
     * it.
     */
    static Expiry expiry(@Nullable Expiry given, boolean isPut) {
        return given != null ? given : isPut ? Expiry.never() : Expiry.keep();
    }
}
