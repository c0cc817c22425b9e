package dev.logkv.jcache;

import dev.logkv.Codec;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * A configuration with codecs, which take the place of Java serialization.
 *
 * <pre>{@code
 * manager.createCache(
 *         "prices",
 *         new LogKVConfiguration<>(KeyCodec.ofString(), Codec.ofLong())
 *                 .setTypes(String.class, Long.class));
 * }</pre>
 *
 * <p>The bucket of such a cache has just the bytes of the codecs, so any program can read it.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class LogKVConfiguration<K, V> extends MutableConfiguration<K, V> {

    private static final long serialVersionUID = 1L;

    private final transient Codec<K> keyCodec;
    private final transient Codec<V> valueCodec;

    /**
     * @param keyCodec gives equal keys equal bytes
     * @param valueCodec any codec
     */
    public LogKVConfiguration(Codec<K> keyCodec, Codec<V> valueCodec) {
        this.keyCodec = keyCodec;
        this.valueCodec = valueCodec;
    }

    /** Copies a configuration, and adds codecs. */
    public LogKVConfiguration(
            CompleteConfiguration<K, V> configuration, Codec<K> keyCodec, Codec<V> valueCodec) {
        super(configuration);
        this.keyCodec = keyCodec;
        this.valueCodec = valueCodec;
    }

    /** Returns the codec of the keys. */
    public Codec<K> keyCodec() {
        return keyCodec;
    }

    /** Returns the codec of the values. */
    public Codec<V> valueCodec() {
        return valueCodec;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LogKVConfiguration<?, ?> that
                && super.equals(other)
                && keyCodec.equals(that.keyCodec)
                && valueCodec.equals(that.valueCodec);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }

    private void writeObject(ObjectOutputStream out) throws NotSerializableException {
        throw new NotSerializableException("codecs cannot be serialized");
    }
}
