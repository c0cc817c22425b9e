package dev.logkv.cli.record;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Detects the character encoding of a file. */
public final class TextEncoding {

    /** In UTF-16 text of most scripts, at least one in this many bytes is zero. */
    private static final int ZEROS_MIN = 8;

    private TextEncoding() {}

    /**
     * Decodes a small file in UTF-8, UTF-16 or UTF-32, without its byte order mark. Malformed bytes
     * become U+FFFD.
     */
    public static String decode(byte[] content) {
        Charset charset = Objects.requireNonNullElse(ofBeginning(content), StandardCharsets.UTF_8);
        return new String(content, charset).replaceFirst("^\ufeff", "");
    }

    /** Returns the encoding that a byte order mark or a pattern of zero bytes shows, or null. */
    public static @Nullable Charset ofBeginning(byte[] start) {
        int mark = start.length < Integer.BYTES ? 0 : ByteBuffer.wrap(start).getInt();
        if (mark == 0xfffe_0000 || mark == 0x0000_feff) {
            return mark < 0 ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_32BE;
        }
        if (start.length >= 2 && start[0] == (byte) 0xff && start[1] == (byte) 0xfe) {
            return StandardCharsets.UTF_16LE;
        }
        if (start.length >= 2 && start[0] == (byte) 0xfe && start[1] == (byte) 0xff) {
            return StandardCharsets.UTF_16BE;
        }
        if (!hasZeroInFirstLine(start)) {
            return null;
        }
        int even = 0;
        int odd = 0;
        for (int i = 0; i < start.length; i++) {
            even += start[i] == 0 && i % 2 == 0 ? 1 : 0;
            odd += start[i] == 0 && i % 2 == 1 ? 1 : 0;
        }
        if (even == 0 && odd > start.length / ZEROS_MIN) {
            return StandardCharsets.UTF_16LE;
        }
        return odd == 0 && even > start.length / ZEROS_MIN ? StandardCharsets.UTF_16BE : null;
    }

    /**
     * Returns whether the first line has a zero byte, which suggests UTF-16. A UTF-8 file may have
     * zeros in binary values, but not in its header line.
     */
    private static boolean hasZeroInFirstLine(byte[] start) {
        for (int i = 0; i < start.length; i++) {
            if (start[i] == 0) {
                return true;
            }
            if (start[i] == '\n') {
                return i + 1 < start.length && start[i + 1] == 0; // the second byte of the newline
            }
        }
        return false;
    }
}
