package dev.logkv.jcache;

import static dev.logkv.jcache.Content.NEVER;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Asks a policy when entries expire. If it fails, new entries do not expire, and others keep their
 * time.
 */
final class Expiry {

    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);

    private final ExpiryPolicy policy;

    Expiry(ExpiryPolicy policy) {
        this.policy = policy;
    }

    /** Whether there is no need to ask. */
    boolean isEternal() {
        return policy instanceof EternalExpiryPolicy;
    }

    long ofCreated(long nowMillis) {
        return after(ask(policy::getExpiryForCreation), nowMillis, () -> NEVER);
    }

    long ofUpdated(long nowMillis, LongSupplier beforeMillis) {
        return after(ask(policy::getExpiryForUpdate), nowMillis, beforeMillis);
    }

    /** Returns null if access does not change when an entry expires. */
    @Nullable Duration ofAccessed() {
        return isEternal() ? null : ask(policy::getExpiryForAccess);
    }

    /**
     * @param unchangedMillis the result without a duration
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
