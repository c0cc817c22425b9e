package dev.logkv.server.type.json;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Converts JSON strings. In the compact form, only the quote, the backslash and control characters
 * are escaped, each in its shortest way.
 */
final class Strings {
    // The characters that have a short escape, and their letters.
    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final String LETTERS = "\"\\bfnrt";

    /** The length of an escape with four hexadecimal digits. */
    private static final int LONG_ESCAPE_BYTES = 6;

    private static final int DECODED_CHARS = 256;

    private Strings() {}

    /** Fails unless the bytes are well-formed UTF-8. */
    static void checkUtf8(byte[] text) {
        int ascii = 0;
        while (ascii < text.length && text[ascii] >= 0) {
            ascii++;
        }
        if (ascii == text.length) {
            return;
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer input = ByteBuffer.wrap(text).position(ascii);
        CharBuffer discarded = CharBuffer.allocate(DECODED_CHARS);
        CoderResult result;
        do {
            result = decoder.decode(input, discarded.clear(), true);
        } while (result.isOverflow());
        if (result.isError()) {
            throw new CommandException("ERR invalid UTF-8 at byte " + input.position());
        }
    }

    /** Returns the compact string, with quotes, for content that may have escapes. */
    static byte[] quote(byte[] source, int from, int to) {
        byte[] target = new byte[LONG_ESCAPE_BYTES * (to - from) + 2];
        int end = convert(source, from, to, target, 1, true);
        target[0] = '"';
        target[end] = '"';
        return Arrays.copyOf(target, end + 1);
    }

    /** Returns the characters of a quoted string, in UTF-8. Overwrites its argument. */
    static byte[] unquote(byte[] quoted) {
        return Arrays.copyOf(quoted, convert(quoted, 1, quoted.length - 1, quoted, 0, false));
    }

    /** Returns the length of a string value's characters, in UTF-8. */
    static int length(JsonText text, Place string) {
        int length = 0;
        for (int i = string.value() + 1, end = text.end(string) - 1; i < end; length++) {
            i += text.at(i) != '\\' ? 1 : text.at(i + 1) == 'u' ? LONG_ESCAPE_BYTES : 2;
        }
        text.work().visit(length);
        return length;
    }

    /**
     * Copies a string's content and resolves its escapes. Returns the end in the target. The result
     * is no longer than the content of a valid JSON string.
     *
     * @param escapes whether to write the compact form instead of plain characters
     */
    static int convert(byte[] source, int from, int to, byte[] target, int at, boolean escapes) {
        int end = at;
        for (int i = from; i < to; ) {
            int character = source[i++];
            if (character == '\\' && i < to && source[i] == 'u') {
                character = codePoint(source, i + 1, to);
                i += Character.charCount(character) * LONG_ESCAPE_BYTES - 1;
            } else if (character == '\\') {
                character = shortEscape(i < to ? source[i++] : 0);
            }
            if (character > Byte.MAX_VALUE) {
                end =
                        put(
                                Character.toString(character).getBytes(StandardCharsets.UTF_8),
                                target,
                                end);
            } else if (escapes
                    && character >= 0
                    && (character < ' ' || character == '"' || character == '\\')) {
                end = putEscape(character, target, end);
            } else {
                target[end++] = (byte) character;
            }
        }
        return end;
    }

    private static int shortEscape(byte letter) {
        int index = LETTERS.indexOf(letter);
        if (index < 0 && letter != '/' && letter != '\'') {
            throw malformed();
        }
        return index < 0 ? letter : ESCAPED.charAt(index);
    }

    /** Decodes the digits of a long escape, and those of a second one for a surrogate pair. */
    private static int codePoint(byte[] source, int digits, int to) {
        char first = hex(source, digits, to);
        if (!Character.isSurrogate(first)) {
            return first;
        }
        int next = digits + LONG_ESCAPE_BYTES;
        boolean hasSecond = next <= to && source[next - 2] == '\\' && source[next - 1] == 'u';
        char second = hasSecond ? hex(source, next, to) : 0;
        if (!Character.isSurrogatePair(first, second)) {
            throw new CommandException("ERR a string has a lone surrogate");
        }
        return Character.toCodePoint(first, second);
    }

    private static char hex(byte[] source, int from, int to) {
        int value = 0;
        for (int i = from; i < from + 4; i++) {
            if (i >= to || !HexFormat.isHexDigit(source[i])) {
                throw malformed();
            }
            value = value << 4 | HexFormat.fromHexDigit(source[i]);
        }
        return (char) value;
    }

    private static int putEscape(int character, byte[] target, int at) {
        int index = ESCAPED.indexOf(character);
        if (index < 0) {
            return put(
                    Text.bytes("\\u00" + HexFormat.of().toHexDigits((byte) character)), target, at);
        }
        target[at] = '\\';
        target[at + 1] = (byte) LETTERS.charAt(index);
        return at + 2;
    }

    private static int put(byte[] bytes, byte[] target, int at) {
        System.arraycopy(bytes, 0, target, at, bytes.length);
        return at + bytes.length;
    }

    private static CommandException malformed() {
        return new CommandException("ERR a string has an invalid escape");
    }
}
