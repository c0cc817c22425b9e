package dev.logkv.cli.console;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Decodes UTF-8 that arrives in pieces, which may end inside a character. Malformed bytes become
 * U+FFFD. Not thread-safe.
 */
final class Utf8Decoder {

    private final CharsetDecoder decoder =
            StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

    /** The start of a character whose last bytes have not arrived. */
    private ByteBuffer rest = ByteBuffer.allocate(0);

    /** Returns the characters that these bytes complete. */
    char[] decode(byte[] bytes, int offset, int length) {
        rest = ByteBuffer.allocate(rest.remaining() + length).put(rest);
        rest.put(bytes, offset, length).flip();
        CharBuffer text = CharBuffer.allocate(rest.remaining());
        decoder.decode(rest, text, false);
        var characters = new char[text.flip().remaining()];
        text.get(characters);
        return characters;
    }
}
