package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;

/** Formats bytes for display: printable ASCII unchanged, all other bytes as \xNN. */
public final class PrintableBytes {

    /** The maximum number of bytes shown. */
    private static final int BYTES_MAX = 60;

    private PrintableBytes() {}

    /** Returns the first bytes of an array in quotes, followed by dots if there are more. */
    public static String of(byte[] bytes) {
        return of(MemorySegment.ofArray(bytes), 0, bytes.length);
    }

    /** Like {@link #of(byte[])}, for a range of a memory segment. */
    public static String of(MemorySegment bytes, long offset, int length) {
        StringBuilder text = new StringBuilder("\"");
        for (int i = 0; i < Math.min(length, BYTES_MAX); i++) {
            int c = bytes.get(Layouts.U8, offset + i) & 0xff;
            if (c == '"' || c == '\\') {
                text.append('\\').append((char) c);
            } else if (c >= 0x20 && c < 0x7f) {
                text.append((char) c);
            } else {
                text.append("\\x%02x".formatted(c));
            }
        }
        return text.append(length > BYTES_MAX ? "\"..." : "\"").toString();
    }
}
