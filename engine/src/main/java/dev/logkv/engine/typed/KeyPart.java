package dev.logkv.engine.typed;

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

    /** On disk: never change these values. */
    private static final int END = 0;

    private static final int ESCAPE = 1;

    private KeyPart() {}

    static <T> void write(KeyCodec<T> codec, T value, ByteArrayOutputStream target) {
        byte[] bytes = Types.encode(codec, value);
        int fixed = codec.fixedBytes();
        if (fixed == 0) {
            writeEscaped(bytes, target);
        } else if (bytes.length == fixed) {
            target.writeBytes(bytes);
        } else {
            throw new IllegalStateException(
                    "a codec with fixedBytes() of " + fixed + " wrote " + bytes.length + " bytes");
        }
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

    private static void writeEscaped(byte[] bytes, ByteArrayOutputStream target) {
        for (byte each : bytes) {
            if (each == END || each == ESCAPE) {
                target.write(ESCAPE);
                target.write(each + 1);
            } else {
                target.write(each);
            }
        }
        target.write(END);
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
