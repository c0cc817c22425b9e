package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_32;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.Arrays;
import java.util.Objects;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.ReaderInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Text in UTF-8, without gzip compression or a byte order mark. Malformed input stays malformed, so
 * that the reader of the records can name its line.
 *
 * @param charset the encoding of the source: that of its byte order mark, the given one, or UTF-8
 * @param isMarked whether the source has a byte order mark
 */
public record TextInput(InputStream utf8, Charset charset, boolean isMarked, boolean isCompressed) {
    /**
     * Stands for malformed input during transcoding. It is ASCII's "cancel", which text does not
     * use.
     */
    private static final byte MALFORMED = 0x18;

    private static final byte[] GZIP = {0x1f, (byte) 0x8b};

    public static TextInput of(InputStream source, @Nullable Charset given) throws IOException {
        var raw = new PushbackInputStream(source, GZIP.length);
        byte[] start = raw.readNBytes(GZIP.length);
        raw.unread(start);
        boolean isCompressed = Arrays.equals(start, GZIP);
        return decode(isCompressed ? GzipInput.of(raw) : raw, given, isCompressed);
    }

    private static TextInput decode(
            InputStream source, @Nullable Charset given, boolean isCompressed) throws IOException {
        BOMInputStream in =
                BOMInputStream.builder()
                        .setInputStream(source)
                        .setByteOrderMarks(
                                ByteOrderMark.UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
                        .get();
        Charset charset =
                in.hasBOM()
                        ? Charset.forName(in.getBOMCharsetName())
                        : Objects.requireNonNullElse(given, UTF_8);
        if (charset.equals(UTF_16) || charset.equals(UTF_32)) {
            throw new IllegalArgumentException(
                    "the file has no byte order mark, so give --encoding %1$sLE or %1$sBE"
                            .formatted(charset.name()));
        }
        // A converted file can have a second mark.
        InputStream utf8 =
                BOMInputStream.builder()
                        .setInputStream(charset.equals(UTF_8) ? in : transcode(in, charset))
                        .get();
        return new TextInput(utf8, charset, in.hasBOM(), isCompressed);
    }

    /** Returns the content of a small, uncompressed file in UTF-8. */
    public static byte[] toUtf8(byte[] content) throws IOException {
        return decode(new ByteArrayInputStream(content), null, false).utf8.readAllBytes();
    }

    private static InputStream transcode(InputStream in, Charset charset) throws IOException {
        var reader =
                new InputStreamReader(
                        in,
                        charset.newDecoder()
                                .onMalformedInput(CodingErrorAction.REPLACE)
                                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                                .replaceWith(Character.toString(MALFORMED)));
        return new FilterInputStream(
                ReaderInputStream.builder().setReader(reader).setCharset(UTF_8).get()) {
            @Override
            public int read() throws IOException {
                int next = super.read();
                return next == MALFORMED ? 0xff : next;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int count = super.read(target, offset, length);
                for (int i = offset; i < offset + count; i++) {
                    target[i] = target[i] == MALFORMED ? (byte) 0xff : target[i];
                }
                return count;
            }
        };
    }
}
