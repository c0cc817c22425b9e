package dev.logkv.engine.typed.codec;

import static java.util.Objects.requireNonNull;

import dev.logkv.KeyCodec;

/** The identity codec for byte arrays. It does not copy them. */
final class BytesCodec implements KeyCodec<byte[]> {

    @Override
    public byte[] encode(byte[] value) {
        return requireNonNull(value);
    }

    @Override
    public byte[] decode(byte[] bytes) {
        return requireNonNull(bytes);
    }
}
