package dev.logkv.cli.rows;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;

/** Skips the UTF-8 byte order mark that some programs write. */
final class ByteOrderMark {

    private static final byte[] MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private ByteOrderMark() {}

    /** Returns whether the first bytes of a file begin with the mark. */
    static boolean begins(byte[] start) {
        return Arrays.equals(Arrays.copyOf(start, MARK.length), MARK);
    }

    /** Returns a stream that begins after the mark. A converted file can have two. */
    static InputStream skip(InputStream in) throws IOException {
        var rest = new PushbackInputStream(in, MARK.length);
        byte[] start;
        do {
            start = rest.readNBytes(MARK.length);
        } while (begins(start));
        rest.unread(start);
        return rest;
    }
}
