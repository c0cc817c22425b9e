package dev.logkv;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The expiry policy (TTL) for the value that an atomic update writes. The value and its expiry are
 * written atomically. Immutable and thread-safe.
 *
 * <pre>{@code
 * long requests = limits.add(client, 1, Expiry.keepOrAfter(Duration.ofMinutes(1)));
 * boolean renewed = leases.compareAndSet(name, me, me, Expiry.after(Duration.ofSeconds(30)));
 * }</pre>
 *
 * <p>A time to live counts from the update, so an instance can be kept in a constant. Expiry times
 * follow the {@linkplain Options.Builder#expiryClock expiry clock}, and are rounded up to
 * milliseconds. An update that writes nothing leaves the expiry unchanged.
 */
public final class Expiry {

    private static final Duration TIME_TO_LIVE_MAX = Duration.ofMillis(Long.MAX_VALUE);
    private static final Expiry NEVER = new Expiry(false, null, null);
    private static final Expiry KEEP = new Expiry(true, null, null);

    private final boolean keeps;
    private final @Nullable Duration timeToLive;
    private final @Nullable Instant instant;

    private Expiry(boolean keeps, @Nullable Duration timeToLive, @Nullable Instant instant) {
        this.keeps = keeps;
        this.timeToLive = timeToLive;
        this.instant = instant;
    }

    /** The new value does not expire, even if the old one did. */
    public static Expiry never() {
        return NEVER;
    }

    /**
     * The new value expires after a time to live, which every update restarts.
     *
     * @throws IllegalArgumentException if the time is not positive, or overflows in milliseconds
     */
    public static Expiry after(Duration timeToLive) {
        return new Expiry(false, checked(timeToLive), null);
    }

    /** The new value expires at an instant. If that has passed, the key becomes absent. */
    public static Expiry at(Instant instant) {
        return new Expiry(false, null, requireNonNull(instant));
    }

    /**
     * The new value expires when the old one would have. If the key is absent or has just expired,
     * the new value does not expire: use {@link #keepOrAfter} for updates that can create the key.
     */
    public static Expiry keep() {
        return KEEP;
    }

    /**
     * The new value expires when the old one would have. If the key is absent, has expired or has
     * no expiry, the new value expires after a time to live.
     *
     * @throws IllegalArgumentException if the time is not positive, or overflows in milliseconds
     */
    public static Expiry keepOrAfter(Duration timeToLive) {
        return new Expiry(true, checked(timeToLive), null);
    }

    private static Duration checked(Duration timeToLive) {
        if (!timeToLive.isPositive() || timeToLive.compareTo(TIME_TO_LIVE_MAX) > 0) {
            throw new IllegalArgumentException(
                    "time to live is "
                            + timeToLive
                            + "; must be positive and fit in a long as milliseconds");
        }
        return timeToLive;
    }

    /**
     * Returns the expiry time of a new value under this policy, or null if it does not expire.
     *
     * @param present the expiry of the old value; null if it has none or the key is absent
     * @param now the time of the update
     */
    public @Nullable Instant resolve(@Nullable Instant present, Instant now) {
        if (keeps && present != null) {
            return present;
        }
        return timeToLive == null ? instant : now.plus(timeToLive);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Expiry that
                && keeps == that.keeps
                && Objects.equals(timeToLive, that.timeToLive)
                && Objects.equals(instant, that.instant);
    }

    @Override
    public int hashCode() {
        return Objects.hash(keeps, timeToLive, instant);
    }

    @Override
    public String toString() {
        if (timeToLive != null) {
            return (keeps ? "Expiry[keep or after " : "Expiry[after ") + timeToLive + "]";
        }
        if (instant != null) {
            return "Expiry[at " + instant + "]";
        }
        return keeps ? "Expiry[keep]" : "Expiry[never]";
    }
}
