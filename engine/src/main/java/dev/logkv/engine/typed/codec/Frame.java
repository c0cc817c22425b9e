package dev.logkv.engine.typed.codec;

import dev.logkv.Codec;
import dev.logkv.engine.base.encoding.Varint;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a record component or a collection element as a <em>frame</em>: the length plus
 * one as a varint, followed by the encoded bytes. A single zero byte encodes null or an empty
 * {@code Optional}.
 *
 * @param isOptional whether the value is an {@code Optional}, whose content {@code codec} encodes
 * @param isPrimitive whether the declared type rejects null
 */
record Frame(Codec<Object> codec, boolean isOptional, boolean isPrimitive) {

    /** Reads and writes the content of any frame without decoding it. */
    static final Frame RAW = of(Scalars.BYTES, false);

    @SuppressWarnings("unchecked") // encoding rejects a value of the wrong type
    static Frame of(Codec<?> codec, boolean isOptional) {
        return new Frame((Codec<Object>) codec, isOptional, false);
    }

    /**
     * Returns a copy of this frame whose {@code isPrimitive} tells whether the given type is
     * primitive.
     */
    Frame declaredAs(Type type) {
        return new Frame(codec, isOptional, type instanceof Class<?> plain && plain.isPrimitive());
    }

    void write(@Nullable Object value, ByteArrayOutputStream target) {
        Object present = isOptional ? content(value) : value;
        if (present == null) {
            target.write(0);
            return;
        }
        byte[] bytes = Types.encode(codec, present);
        byte[] length = new byte[Varint.BYTES_MAX];
        target.write(length, 0, Varint.write(length, 0, bytes.length + 1));
        target.writeBytes(bytes);
    }

    @Nullable Object read(ByteBuffer source) {
        int length = readVarint(source) - 1;
        if (length > source.remaining()) {
            throw Malformed.bytes(length + " more bytes at offset " + source.position(), source);
        }
        if (length < 0) {
            return isOptional ? Optional.empty() : null;
        }
        Object value;
        if (codec instanceof FixedCodec<Object> fixed && fixed.fixedBytes() == length) {
            value = fixed.read(source);
        } else {
            byte[] bytes = new byte[length];
            source.get(bytes);
            value = codec.decode(bytes);
        }
        return isOptional ? Optional.of(value) : value;
    }

    private static @Nullable Object content(@Nullable Object optional) {
        if (optional instanceof Optional<?> known) {
            return known.orElse(null);
        }
        throw new IllegalArgumentException("an Optional must not be null; use Optional.empty()");
    }

    private static int readVarint(ByteBuffer source) {
        long value = 0;
        for (int i = 0; i < Varint.BYTES_MAX && source.hasRemaining(); i++) {
            byte next = source.get();
            value |= (long) (next & 0x7f) << (7 * i);
            if (next >= 0 && value <= Integer.MAX_VALUE && (next > 0 || i == 0)) {
                return (int) value;
            }
        }
        throw Malformed.bytes("a valid length before offset " + source.position(), source);
    }
}
