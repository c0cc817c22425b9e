package dev.logkv.engine.typed.codec;

import dev.logkv.KeyCodec;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * The encoding of one part of a composite key. A fixed-length part is written unchanged. A
 * variable-length part is terminated by 00, which sorts before any byte of a longer part. Its
 * content is escaped so that it has no 00: 00 becomes 01 01, and 01 becomes 01 02.
 *
 * <p>The encoding preserves order and is prefix-free: no encoded part is a prefix of another one
 * with the same codec.
 */
final class KeyPart {

    /** The terminator of a variable-length part. Stored on disk: never change it. */
    private static final int END = 0;

    /** The first byte of an escape sequence. Stored on disk: never change it. */
    private static final int ESCAPE = 1;

    private KeyPart() {}

    /** Returns the encoding of a part, which the caller must not modify. */
    static <T> byte[] encode(KeyCodec<T> codec, T value) {
        byte[] bytes = Types.encode(codec, value);
        int fixed = codec.fixedBytes();
        if (fixed != 0 && bytes.length != fixed) {
            throw new IllegalStateException(
                    "a codec with fixedBytes() of " + fixed + " wrote " + bytes.length + " bytes");
        }
        return fixed == 0 ? escaped(bytes) : bytes;
    }

    static <T> T read(KeyCodec<T> codec, ByteBuffer source) {
        int fixed = codec.fixedBytes();
        if (fixed == 0) {
            return codec.decode(readEscaped(source));
        }
        byte[] bytes = new byte[Math.min(fixed, source.remaining())];
        source.get(bytes);
        return codec.decode(bytes); // rejects a truncated part
    }

    /**
     * Returns the offset just past the part that begins at {@code start}. If the part is truncated,
     * the result exceeds the key's length.
     */
    static int end(KeyCodec<?> codec, byte[] key, int start) {
        int end = start;
        while (codec.fixedBytes() == 0 && end < key.length && key[end] != END) {
            end++;
        }
        return end + Math.max(1, codec.fixedBytes());
    }

    private static byte[] escaped(byte[] bytes) {
        int length = bytes.length + 1;
        for (byte each : bytes) {
            length += each == END || each == ESCAPE ? 1 : 0;
        }
        byte[] escaped = new byte[length];
        int at = 0;
        for (byte each : bytes) {
            if (each == END || each == ESCAPE) {
                escaped[at++] = ESCAPE;
                escaped[at++] = (byte) (each + 1);
            } else {
                escaped[at++] = each;
            }
        }
        escaped[at] = END;
        return escaped;
    }

    private static byte[] readEscaped(ByteBuffer source) {
        var bytes = new ByteArrayOutputStream();
        while (source.hasRemaining()) {
            int next = source.get();
            if (next == END) {
                return bytes.toByteArray();
            }
            if (next == ESCAPE) {
                int escaped = source.hasRemaining() ? source.get() : 0;
                if (escaped != END + 1 && escaped != ESCAPE + 1) {
                    throw Malformed.bytes("01 or 02 after the escape byte 01", source);
                }
                next = escaped - 1;
            }
            bytes.write(next);
        }
        throw Malformed.bytes("the terminator 00 after a variable-length part", source);
    }
}
