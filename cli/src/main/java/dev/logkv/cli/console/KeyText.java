package dev.logkv.cli.console;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts between bytes and their command-line form: UTF-8 text or hexadecimal digits.
 *
 * <p>Displayed text is unambiguous and stays on one line: control characters, backslashes and
 * invalid UTF-8 appear as {@code \t}, {@code \n}, {@code \r}, {@code \\} and {@code \xNN}.
 */
public final class KeyText {

    private static final HexFormat HEX = HexFormat.of();

    private KeyText() {}

    /**
     * Returns the bytes of an argument.
     *
     * @throws IllegalArgumentException if it should be hexadecimal and is not
     */
    public static byte[] parse(String argument, boolean isHex) {
        if (!isHex) {
            return argument.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return HEX.parseHex(argument);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + argument + "' is not hexadecimal; use pairs of the digits 0-9 and a-f");
        }
    }

    /** Formats bytes as one line of hex digits or escaped text, which is unambiguous. */
    public static String show(byte[] bytes, boolean isHex) {
        if (isHex) {
            return HEX.formatHex(bytes);
        }
        String text = utf8(bytes);
        if (text != null && isPlain(text)) {
            return text;
        }
        return text == null ? escapeBytes(bytes) : escape(text);
    }

    /**
     * Reverses the escapes of {@link #show}, or returns null if a backslash starts no valid escape.
     */
    public static byte @Nullable [] unescape(byte[] shown) {
        var bytes = new ByteArrayOutputStream();
        for (int i = 0; i < shown.length; i++) {
            int escape = i + 1 < shown.length ? "\\tnrx".indexOf(shown[i + 1]) : -1;
            if (shown[i] != '\\') {
                bytes.write(shown[i]);
            } else if (escape >= 0 && shown[++i] != 'x') {
                bytes.write("\\\t\n\r".charAt(escape));
            } else if (escape >= 0
                    && i + 2 < shown.length
                    && HexFormat.isHexDigit(shown[i + 1])
                    && HexFormat.isHexDigit(shown[i + 2])) {
                bytes.write(
                        16 * HexFormat.fromHexDigit(shown[++i])
                                + HexFormat.fromHexDigit(shown[++i]));
            } else {
                return null;
            }
        }
        return bytes.toByteArray();
    }

    /**
     * Escapes the control characters of a message, so that keys and names in it cannot move the
     * cursor or fake a line. Backslashes are kept, because parts may already be escaped.
     */
    public static String onOneLine(String message) {
        if (message.chars().noneMatch(Character::isISOControl)) {
            return message;
        }
        return message.codePoints()
                .mapToObj(Character::toString)
                .map(c -> Character.isISOControl(c.charAt(0)) ? escape(c) : c)
                .collect(Collectors.joining());
    }

    /** Returns the text, or null when the bytes are not UTF-8. */
    public static @Nullable String utf8(byte[] bytes) {
        // The lenient decoding is much faster, and marks every malformed byte with U+FFFD.
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('\ufffd') < 0 || indexOfMalformed(bytes, true) < 0 ? text : null;
    }

    /**
     * Returns the index of the first byte that is not UTF-8, or -1.
     *
     * @param isComplete false if the bytes are a beginning, which may end inside a character
     */
    public static int indexOfMalformed(byte[] bytes, boolean isComplete) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        var in = ByteBuffer.wrap(bytes);
        var discarded = CharBuffer.allocate(256);
        CoderResult result;
        do {
            result = decoder.decode(in, discarded.clear(), isComplete);
        } while (result.isOverflow());
        return result.isError() ? in.position() : -1;
    }

    /** Returns whether the bytes are valid UTF-8. */
    public static boolean isUtf8(byte[] bytes) {
        for (byte b : bytes) {
            if (b < 0) {
                return utf8(bytes) != null;
            }
        }
        return true;
    }

    /** Returns the UTF-8 bytes of text, or null if it has an unpaired surrogate. */
    public static byte @Nullable [] bytes(String text) {
        // The lenient encoding is much faster, and turns an unpaired surrogate into '?'.
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new String(bytes, StandardCharsets.UTF_8).equals(text) ? bytes : null;
    }

    private static boolean isPlain(String text) {
        return text.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c));
    }

    private static String escape(String text) {
        var shown = new StringBuilder();
        text.codePoints()
                .forEach(c -> {
                    if (c < 0x80) {
                        appendAscii(shown, c);
                    } else if (Character.isISOControl(c)) {
                        appendHex(shown, Character.toString(c));
                    } else {
                        shown.appendCodePoint(c);
                    }
                });
        return shown.toString();
    }

    /** Escapes bytes that are not UTF-8, keeping ASCII readable. */
    private static String escapeBytes(byte[] bytes) {
        var shown = new StringBuilder();
        for (byte b : bytes) {
            if (b >= 0) {
                appendAscii(shown, b);
            } else {
                shown.append("\\x").append(HEX.toHexDigits(b));
            }
        }
        return shown.toString();
    }

    private static void appendAscii(StringBuilder shown, int c) {
        switch (c) {
            case '\\' -> shown.append("\\\\");
            case '\t' -> shown.append("\\t");
            case '\n' -> shown.append("\\n");
            case '\r' -> shown.append("\\r");
            default -> {
                if (Character.isISOControl(c)) {
                    shown.append("\\x").append(HEX.toHexDigits((byte) c));
                } else {
                    shown.append((char) c);
                }
            }
        }
    }

    private static void appendHex(StringBuilder shown, String text) {
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            shown.append("\\x").append(HEX.toHexDigits(b));
        }
    }
}
