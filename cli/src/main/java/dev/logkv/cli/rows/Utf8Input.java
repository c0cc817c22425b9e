package dev.logkv.cli.rows;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Transcodes a stream to UTF-8. Invalid input becomes an invalid UTF-8 byte, so that the record
 * reader can report its line.
 */
final class Utf8Input extends InputStream {

    private static final byte NO_TEXT = (byte) 0xff;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final ByteBuffer bytes = ByteBuffer.allocate(16 << 10).flip();
    private final CharBuffer chars = CharBuffer.allocate(16 << 10);
    private ByteBuffer text = ByteBuffer.allocate(0);
    private boolean isAtEnd;

    Utf8Input(InputStream in, Charset encoding) {
        this.in = in;
        decoder =
                encoding.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPORT)
                        .onUnmappableCharacter(CodingErrorAction.REPORT);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        while (!text.hasRemaining()) {
            if (isAtEnd) {
                return -1;
            }
            decode();
        }
        int count = Math.min(length, text.remaining());
        text.get(target, offset, count);
        return count;
    }

    private void decode() throws IOException {
        bytes.compact();
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        bytes.position(bytes.position() + Math.max(0, count)).flip();
        CoderResult result = decoder.decode(bytes, chars, count < 0);
        ByteBuffer encoded = StandardCharsets.UTF_8.encode(chars.flip());
        chars.clear();
        if (result.isError()) {
            bytes.position(bytes.position() + result.length());
            text = ByteBuffer.allocate(encoded.remaining() + 1).put(encoded).put(NO_TEXT).flip();
        } else {
            text = encoded;
            isAtEnd = count < 0 && result.isUnderflow();
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
