package dev.logkv.jcache;

import static dev.logkv.jcache.Content.NEVER;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Computes expiry times from an {@link ExpiryPolicy}. If the policy throws, new entries do not
 * expire and existing ones keep their expiry time.
 */
final class Expiry {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private final ExpiryPolicy policy;

    Expiry(ExpiryPolicy policy) {
        this.policy = policy;
    }

    /** Whether the policy is the eternal one, which need not be called. */
    boolean isEternal() {
        return policy instanceof EternalExpiryPolicy;
    }

    long ofCreated(long nowMillis) {
        return after(ask(policy::getExpiryForCreation), nowMillis, () -> NEVER);
    }

    long ofUpdated(long nowMillis, LongSupplier beforeMillis) {
        return after(ask(policy::getExpiryForUpdate), nowMillis, beforeMillis);
    }

    /** Returns the time to live after an access, or null if an access does not change it. */
    @Nullable Duration ofAccessed() {
        return isEternal() ? null : ask(policy::getExpiryForAccess);
    }

    /**
     * Returns the expiry time that is {@code duration} after now.
     *
     * @param unchangedMillis supplies the result if {@code duration} is null
     */
    private static long after(
            @Nullable Duration duration, long nowMillis, LongSupplier unchangedMillis) {
        return duration == null ? unchangedMillis.getAsLong() : after(duration, nowMillis);
    }

    static long after(Duration duration, long nowMillis) {
        if (duration.isEternal()) {
            return NEVER;
        }
        long millis = duration.getTimeUnit().toMillis(duration.getDurationAmount());
        return millis > NEVER - nowMillis ? NEVER : nowMillis + millis;
    }

    private static @Nullable Duration ask(Supplier<@Nullable Duration> question) {
        try {
            return question.get();
        } catch (Exception e) {
            LOG.log(System.Logger.Level.WARNING, "an expiry policy failed", e);
            return null;
        }
    }
}
