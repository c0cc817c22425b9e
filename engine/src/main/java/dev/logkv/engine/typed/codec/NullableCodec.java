package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The codec for a part of a composite key that may be null: no bytes for null, and otherwise a
 * marker and the value.
 */
public record NullableCodec<T>(KeyCodec<T> present) implements KeyCodec<T> {

    /**
     * The byte that precedes a non-null value. It is the lowest byte that {@link KeyPart} need not
     * escape. Stored on disk: never change it.
     */
    private static final byte MARKER = 2;

    static boolean acceptsNull(KeyCodec<?> codec) {
        return codec instanceof NullableCodec<?>
                || (codec instanceof ReversedCodec<?> reversed && acceptsNull(reversed.reversed()));
    }

    @Override
    public byte[] encode(@Nullable T value) {
        if (value == null) {
            return new byte[0];
        }
        byte[] bytes = present.encode(value);
        byte[] marked = new byte[1 + bytes.length];
        marked[0] = MARKER;
        System.arraycopy(bytes, 0, marked, 1, bytes.length);
        return marked;
    }

    @Override
    // Returns null for empty input, although T is not nullable. This codec is meant only for parts
    // of composite keys, where null is allowed.
    @SuppressWarnings("NullAway")
    public T decode(byte[] bytes) {
        if (bytes.length > 0 && bytes[0] != MARKER) {
            throw Malformed.bytes("nothing for null, or 02 and a value", bytes);
        }
        return bytes.length == 0
                ? null
                : present.decode(Arrays.copyOfRange(bytes, 1, bytes.length));
    }

    @Override
    public KeyCodec<T> nullable() {
        return this;
    }
}
