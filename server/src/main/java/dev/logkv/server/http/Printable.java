package dev.logkv.server.http;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Escapes untrusted bytes for display, so that they cannot hide or reorder the text around them.
 * Invalid UTF-8 and characters without a glyph, which include the bidirectional controls, appear as
 * {@code \xNN}, as {@code redis-cli} reads them.
 */
final class Printable {
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

    /**
     * Input with more malformed bytes than this is shown as binary. Truncating UTF-8 text within a
     * character leaves at most this many.
     */
    private static final int CUT_BYTES_MAX = 3;

    private Printable() {}

    /** Returns a command line. Arguments are quoted if they are empty or have spaces or escapes. */
    static String command(byte[][] arguments) {
        return Stream.of(arguments)
                .map(Printable::of)
                .map(text -> text.matches("[^ \\\\']+") ? text : '"' + text + '"')
                .collect(Collectors.joining(" "));
    }

    static String of(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer input = ByteBuffer.wrap(bytes);
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        var text = new StringBuilder();
        int malformedBytes = 0;
        while (input.hasRemaining()) {
            boolean isMalformed = decoder.decode(input, decoded.clear(), true).isError();
            decoded.flip().codePoints().forEach(character -> text.append(escape(character)));
            if (isMalformed) {
                if (++malformedBytes > CUT_BYTES_MAX) {
                    return ofBinary(bytes);
                }
                text.append(ESCAPES.formatHex(new byte[] {input.get()}));
            }
        }
        return text.toString();
    }

    private static String ofBinary(byte[] bytes) {
        var text = new StringBuilder();
        for (byte value : bytes) {
            text.append(value < 0 ? ESCAPES.formatHex(new byte[] {value}) : escape(value));
        }
        return text.toString();
    }

    private static String escape(int character) {
        String text = Character.toString(character);
        return switch (character) {
            case '\\', '"' -> "\\" + text;
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default ->
                    hasGlyph(character)
                            ? text
                            : ESCAPES.formatHex(text.getBytes(StandardCharsets.UTF_8));
        };
    }

    private static boolean hasGlyph(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED ->
                    false;
            case Character.SPACE_SEPARATOR -> character == ' ';
            default -> true;
        };
    }
}
