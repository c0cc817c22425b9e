package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import java.nio.ByteBuffer;

/**
 * A key codec for descending order, which inverts all bits of the {@link KeyPart} encoding. That
 * encoding's terminator is essential: without it, "ab" would still sort after "a".
 */
public final class ReversedCodec<T> implements KeyCodec<T> {

    private final KeyCodec<T> ascending;

    /** Creates a codec that reverses the order of another codec. */
    public ReversedCodec(KeyCodec<T> ascending) {
        this.ascending = ascending;
    }

    @Override
    public byte[] encode(T value) {
        return inverted(KeyPart.encode(ascending, value));
    }

    @Override
    public T decode(byte[] bytes) {
        ByteBuffer part = ByteBuffer.wrap(inverted(bytes));
        T value = KeyPart.read(ascending, part);
        if (part.hasRemaining()) {
            throw Malformed.bytes("one value in descending order", bytes);
        }
        return value;
    }

    @Override
    public int fixedBytes() {
        return ascending.fixedBytes();
    }

    @Override
    public KeyCodec<T> reversed() {
        return ascending;
    }

    private static byte[] inverted(byte[] bytes) {
        byte[] inverted = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            inverted[i] = (byte) ~bytes[i];
        }
        return inverted;
    }
}
