package dev.logkv.jcache;

import dev.logkv.Codec;
import java.util.concurrent.TimeUnit;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.Duration;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;

/** Completes the configuration of a new cache with codecs and the manager's settings. */
final class Configurations {

    private Configurations() {}

    /** Returns a completed copy of the configuration, owned by the cache. */
    static <K, V> LogKVConfiguration<K, V> complete(
            Configuration<K, V> given, Settings.OfCache settings, ClassLoader classLoader) {
        LogKVConfiguration<K, V> copy =
                given instanceof LogKVConfiguration<K, V> own
                        ? new LogKVConfiguration<>(own, own.keyCodec(), own.valueCodec())
                        : serialized(given, settings, classLoader);
        copy.setStatisticsEnabled(copy.isStatisticsEnabled() || settings.hasStatistics());
        return copy;
    }

    @SuppressWarnings("unchecked") // Serialization handles every type
    private static <K, V> LogKVConfiguration<K, V> serialized(
            Configuration<K, V> given, Settings.OfCache settings, ClassLoader classLoader) {
        Codec<?> keys = new Serialization(classLoader, settings.filter(), /* isForKeys= */ true);
        Codec<?> values = new Serialization(classLoader, settings.filter(), /* isForKeys= */ false);
        CompleteConfiguration<K, V> complete =
                given instanceof CompleteConfiguration<K, V> all
                        ? all
                        : new MutableConfiguration<K, V>()
                                .setTypes(given.getKeyType(), given.getValueType());
        return new LogKVConfiguration<>(complete, (Codec<K>) keys, (Codec<V>) values);
    }

    /** Creates the expiry policy. An eternal policy is replaced by {@code logkv.expiry}, if set. */
    static ExpiryPolicy expiryPolicy(
            MutableConfiguration<?, ?> configuration, Settings.OfCache settings) {
        ExpiryPolicy policy = configuration.getExpiryPolicyFactory().create();
        if (settings.expiry() == null || !(policy instanceof EternalExpiryPolicy)) {
            return policy;
        }
        Duration duration = new Duration(TimeUnit.MILLISECONDS, settings.expiry().toMillis());
        configuration.setExpiryPolicyFactory(ModifiedExpiryPolicy.factoryOf(duration));
        return new ModifiedExpiryPolicy(duration);
    }
}
