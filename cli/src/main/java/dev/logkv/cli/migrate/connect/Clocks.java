package dev.logkv.cli.migrate.connect;

import dev.logkv.server.client.Endpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Translates times from the source's clock to the target's. They are copied exactly if the clocks
 * agree. Otherwise they are shifted, so that a key keeps its remaining time to live.
 */
public final class Clocks {

    /** The reply of {@code PEXPIRETIME} for a key without a deadline (expiry time). */
    public static final long NEVER = -1;

    /** The reply of {@code PEXPIRETIME} for a missing key. */
    public static final long ABSENT = -2;

    /** A deadline that has passed on any clock. */
    public static final long LONG_AGO = 1;

    /** Clocks that are closer than this count as equal. */
    private static final long SKEW_MILLIS_MAX = 1000;

    /**
     * The tolerance for comparing inexact times. It covers {@link #SKEW_MILLIS_MAX} plus the error
     * of computing an absolute time from {@code TIME} and a duration.
     */
    public static final long TOLERANCE_MILLIS = 2 * SKEW_MILLIS_MAX;

    private static final int SAMPLES = 3;

    /** The source, or null if it is an RDB file, whose times are never shifted. */
    private final @Nullable Deployment source;

    private final Deployment target;

    /** Each node's clock minus {@link #localMillis}. Measured once, so that shifts are stable. */
    private final Map<Endpoint, Long> offsets = new HashMap<>();

    public Clocks(@Nullable Deployment source, Deployment target) {
        this.source = source;
        this.target = target;
    }

    /** Returns the largest clock shift between a source master and a target master, in ms. */
    public long largestShift() {
        if (source == null) {
            return 0;
        }
        long largest = 0;
        for (Endpoint from : source.topology().masters()) {
            for (Endpoint to : target.topology().masters()) {
                long shift = shift(source, from, to);
                largest = Math.abs(shift) > Math.abs(largest) ? shift : largest;
            }
        }
        return largest;
    }

    /** Converts a time from the clock of a key's source node to the clock of its target node. */
    public long translate(byte[] key, long time) {
        if (time < 0) {
            return time;
        }
        long shift = source == null ? 0 : shift(source, source.owner(key), target.owner(key));
        return shift > Long.MAX_VALUE - time ? Long.MAX_VALUE : Math.max(LONG_AGO, time + shift);
    }

    /** Returns whether a time in the target is the translation of one in the source. */
    public boolean matches(byte[] key, long inSource, long inTarget, boolean isExact) {
        long expected = translate(key, inSource);
        return expected == inTarget
                || (!isExact
                        && Math.min(expected, inTarget) >= 0
                        && Math.abs(expected - inTarget) <= TOLERANCE_MILLIS);
    }

    /** Returns whether a deadline is so near that the key may have expired on either side. */
    public static boolean isDue(Deployment side, byte[] key, long deadline) {
        return deadline >= 0
                && deadline <= side.call(Request.near(key, "TIME")).millis() + TOLERANCE_MILLIS;
    }

    private long shift(Deployment side, Endpoint from, Endpoint to) {
        long shift = offset(target, to) - offset(side, from);
        return Math.abs(shift) > SKEW_MILLIS_MAX ? shift : 0;
    }

    private long offset(Deployment side, Endpoint node) {
        return offsets.computeIfAbsent(node, _ -> measure(side, node));
    }

    /** Measures a node's clock offset, using the sample with the shortest round trip. */
    private static long measure(Deployment side, Endpoint node) {
        long shortest = Long.MAX_VALUE;
        long offset = 0;
        for (int i = 0; i < SAMPLES; i++) {
            long sent = localMillis();
            long time = side.call(node, "TIME").millis();
            long roundTrip = localMillis() - sent;
            if (roundTrip < shortest) {
                shortest = roundTrip;
                offset = time - sent - roundTrip / 2;
            }
        }
        return offset;
    }

    private static long localMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
