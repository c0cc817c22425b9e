package dev.logkv.engine.typed.codec;

import static java.util.Objects.requireNonNull;

import dev.logkv.KeyCodec;
import java.util.List;
import java.util.function.Function;

/** A key codec that converts keys to another type and delegates to that type's codec. */
public final class MappedCodec<T, U> implements KeyCodec<U> {

    private final KeyCodec<T> stored;
    private final Function<? super T, ? extends U> decode;
    private final Function<? super U, ? extends T> encode;

    private final List<String> constants;

    /** Creates the codec. The functions must be inverses of each other. */
    public MappedCodec(
            KeyCodec<T> stored,
            Function<? super T, ? extends U> decode,
            Function<? super U, ? extends T> encode) {
        this(stored, decode, encode, List.of());
    }

    MappedCodec(
            KeyCodec<T> stored,
            Function<? super T, ? extends U> decode,
            Function<? super U, ? extends T> encode,
            List<String> constants) {
        this.constants = constants;
        this.stored = stored;
        this.decode = requireNonNull(decode);
        this.encode = requireNonNull(encode);
    }

    /**
     * Returns the sorted constant names if this is an enum's codec, or an empty list if the
     * application supplied the conversion functions.
     */
    List<String> constants() {
        return constants;
    }

    /**
     * Returns a codec with the same conversion functions that delegates to {@code other} instead.
     */
    KeyCodec<U> over(KeyCodec<T> other) {
        return new MappedCodec<>(other, decode, encode, constants);
    }

    KeyCodec<T> stored() {
        return stored;
    }

    @Override
    public byte[] encode(U value) {
        return stored.encode(encode.apply(value));
    }

    @Override
    public U decode(byte[] bytes) {
        return decode.apply(stored.decode(bytes));
    }

    @Override
    public int fixedBytes() {
        return stored.fixedBytes();
    }
}
