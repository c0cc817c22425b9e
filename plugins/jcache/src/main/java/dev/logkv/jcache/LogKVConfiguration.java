package dev.logkv.jcache;

import dev.logkv.Codec;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * A cache configuration with key and value codecs, which replace Java serialization.
 *
 * <pre>{@code
 * manager.createCache(
 *         "prices",
 *         new LogKVConfiguration<>(KeyCodec.ofString(), Codec.ofLong())
 *                 .setTypes(String.class, Long.class));
 * }</pre>
 *
 * <p>The cache's bucket then contains just the encoded keys and values, so other programs can read
 * it.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class LogKVConfiguration<K, V> extends MutableConfiguration<K, V> {

    private static final long serialVersionUID = 1L;

    private final transient Codec<K> keyCodec;
    private final transient Codec<V> valueCodec;

    /**
     * Creates a default configuration with these codecs.
     *
     * @param keyCodec must encode equal keys to equal bytes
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

    /** Returns the key codec. */
    public Codec<K> keyCodec() {
        return keyCodec;
    }

    /** Returns the value codec. */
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
