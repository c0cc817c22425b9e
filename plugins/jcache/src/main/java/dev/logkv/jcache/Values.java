package dev.logkv.jcache;

import dev.logkv.Codec;
import dev.logkv.jcache.CheckedCodec.Unreadable;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes a cache's values, and applies the {@code logkv.unreadable} setting. */
final class Values<V> {

    private final CheckedCodec<V> codec;
    private final boolean isUnreadableMiss;
    private final OneWarning missed = new OneWarning();
    private volatile boolean hasStartedEmpty;

    Values(String cache, Class<V> type, Codec<V> codec, boolean isUnreadableMiss) {
        this.codec = new CheckedCodec<>(cache, "value", type, codec);
        this.isUnreadableMiss = isUnreadableMiss;
    }

    /** Whether an entry counts as present only if its value can be decoded. */
    boolean isUnreadableMiss() {
        return isUnreadableMiss;
    }

    /** Notes that the cache has no entries of an earlier run. */
    void startEmpty() {
        hasStartedEmpty = true;
    }

    /** Whether only decoding shows that an entry is present. */
    boolean mayBeOfAnotherRelease() {
        return !hasStartedEmpty || hasMissed();
    }

    /** Whether an unreadable entry has been found. */
    boolean hasMissed() {
        return missed.isLogged();
    }

    void check(V value) {
        codec.check(value);
    }

    byte[] encode(Object key, V value) {
        return codec.encode(value, () -> "store the value of " + key);
    }

    /** Decodes a value. Returns null if it is unreadable and such entries count as misses. */
    @Nullable V decode(Object key, byte[] bytes) {
        return orMiss(() -> codec.decode(bytes, () -> "read the value of " + key));
    }

    /**
     * Decodes a key or value. Returns null if it is unreadable and such entries count as misses.
     */
    <T> @Nullable T orMiss(Supplier<T> decoding) {
        try {
            return decoding.get();
        } catch (Unreadable e) {
            if (!isUnreadableMiss) {
                throw new CacheException(
                        e.getMessage()
                                + " ("
                                + LogKVCachingProvider.UNREADABLE
                                + "=miss treats such entries as misses)",
                        e.getCause());
            }
            missed.log(e.getMessage() + "; such entries are misses, and are not logged again");
            return null;
        }
    }
}
