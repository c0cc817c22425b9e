package dev.logkv.cli.rows;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** The result of scanning presumed UTF-8 text. */
final class Utf8Check {

    private static final int PART_BYTES_MAX = 20;

    /** Letters that have the same byte value in all Latin code pages. */
    private static final String SHARED =
            "\u00c4\u00c9\u00d3\u00d6\u00dc\u00df\u00e4\u00e9\u00f3\u00f6\u00fc";

    private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    private final CharBuffer chars = CharBuffer.allocate(64 << 10);
    private long utf8;
    private long foreign;
    private boolean isLatin = true;
    private byte @Nullable [] part;

    /**
     * Scans presumed UTF-8 text to its end.
     *
     * @param isWhole false if the input is a sample, which may end inside a character
     */
    static Utf8Check of(InputStream in, boolean isWhole) throws IOException {
        var check = new Utf8Check();
        byte[] chunk = new byte[64 << 10];
        int kept = 0;
        for (int count = 0; count >= 0; ) {
            try {
                count = in.read(chunk, kept, chunk.length - kept);
            } catch (EOFException | ZipException e) {
                return check; // the reader of the rows will hit this too, and report it
            }
            kept = check.take(chunk, kept + Math.max(0, count), isWhole && count < 0);
        }
        return check;
    }

    /** Scans a chunk, and returns how many trailing bytes carry over to the next one. */
    private int take(byte[] chunk, int length, boolean isLast) {
        ByteBuffer bytes = ByteBuffer.wrap(chunk, 0, length);
        CoderResult result;
        do {
            int start = bytes.position();
            result = decoder.decode(bytes, chars.clear(), isLast);
            // A multi-byte character decodes to fewer chars than bytes.
            utf8 += bytes.position() - start - chars.position();
            if (result.isError()) {
                int position = bytes.position();
                foreign++;
                isLatin = isLatin && isSharedLetter(chunk, position, length);
                part = part == null ? partAt(chunk, position, length) : part;
                bytes.position(position + result.length());
            }
        } while (result.isError());
        bytes.compact();
        decoder.reset();
        return bytes.position();
    }

    /**
     * Returns whether the byte at {@code position} is one of the {@link #SHARED} letters, is next
     * to an ASCII letter, and has only ASCII bytes or shared letters as neighbors.
     */
    private static boolean isSharedLetter(byte[] chunk, int position, int length) {
        byte before = position == 0 ? (byte) 'a' : chunk[position - 1];
        byte after = position + 1 >= length ? (byte) 'a' : chunk[position + 1];
        return isShared(chunk[position])
                && (before >= 0 || isShared(before))
                && (after >= 0 || isShared(after))
                && (isAsciiLetter(before) || isAsciiLetter(after));
    }

    private static boolean isShared(byte b) {
        return SHARED.indexOf(b & 0xff) >= 0;
    }

    private static boolean isAsciiLetter(byte b) {
        return (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z');
    }

    private static byte[] partAt(byte[] chunk, int position, int length) {
        int start = position;
        while (start > 0 && position - start < PART_BYTES_MAX && !isLineEnd(chunk[start - 1])) {
            start--;
        }
        int end = position;
        while (end < length && end - position < PART_BYTES_MAX && !isLineEnd(chunk[end])) {
            end++;
        }
        return Arrays.copyOfRange(chunk, start, end);
    }

    private static boolean isLineEnd(byte b) {
        return b == '\n' || b == '\r';
    }

    /**
     * Returns the text around the first invalid byte if the file has another encoding, otherwise
     * null. A few corrupt characters in UTF-8 text do not count as another encoding.
     */
    byte @Nullable [] foreignPart() {
        return 4 * foreign > utf8 ? part : null;
    }

    /** Whether all likely legacy encodings decode the file to the same text. */
    boolean isLatin() {
        return isLatin;
    }
}
