package dev.logkv.server.resp;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Converts between protocol bytes and strings with one character per byte, which loses nothing. */
public final class Text {
    private static final int EXCERPT_BYTES_MAX = 128;

    private Text() {}

    public static String of(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** Returns the start of an argument, for keywords and for error messages. */
    public static String excerpt(byte[] bytes) {
        return new String(
                bytes, 0, Math.min(bytes.length, EXCERPT_BYTES_MAX), StandardCharsets.ISO_8859_1);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the name of a constant as replies show it: in lower case, with hyphens. */
    public static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Encodes text, such as a path, as UTF-8, and returns a string with one character per encoded
     * byte.
     */
    public static String utf8(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }
}
