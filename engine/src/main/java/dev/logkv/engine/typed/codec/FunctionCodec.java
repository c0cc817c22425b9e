package dev.logkv.engine.typed.codec;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import java.util.function.Function;

/** A codec that delegates to two functions. */
public final class FunctionCodec<T> implements Codec<T> {

    private final Function<? super T, byte[]> encode;
    private final Function<byte[], ? extends T> decode;

    /** Creates the codec. The functions must be inverses of each other. */
    public FunctionCodec(Function<? super T, byte[]> encode, Function<byte[], ? extends T> decode) {
        this.encode = requireNonNull(encode);
        this.decode = requireNonNull(decode);
    }

    @Override
    public byte[] encode(T value) {
        return encode.apply(value);
    }

    @Override
    public T decode(byte[] bytes) {
        return decode.apply(bytes);
    }
}
