package dev.logkv.engine.typed.codec;

import dev.logkv.engine.base.encoding.PrintableBytes;
import java.nio.ByteBuffer;

/** Creates the exceptions that codecs throw for malformed bytes or invalid values. */
final class Malformed {

    private Malformed() {}

    /** Returns an exception that states the expected encoding and shows the actual bytes. */
    static IllegalArgumentException bytes(String expected, byte[] found) {
        return new IllegalArgumentException(
                "expected "
                        + expected
                        + ", found "
                        + found.length
                        + (found.length == 1 ? " byte: " : " bytes: ")
                        + PrintableBytes.of(found));
    }

    /**
     * Returns an exception that states the expected encoding and shows a buffer's bytes, from index
     * 0 to the limit regardless of the position.
     */
    static IllegalArgumentException bytes(String expected, ByteBuffer found) {
        byte[] all = new byte[found.limit()];
        found.get(0, all);
        return bytes(expected, all);
    }

    /** Wraps an exception, prefixing its message with the location inside the enclosing value. */
    static IllegalArgumentException at(String place, RuntimeException cause) {
        String reason = cause instanceof IllegalArgumentException ? cause.getMessage() : "" + cause;
        return new IllegalArgumentException(place + ": " + reason, cause);
    }
}
