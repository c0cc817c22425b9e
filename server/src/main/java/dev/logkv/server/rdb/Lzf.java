package dev.logkv.server.rdb;

import static dev.logkv.server.rdb.RdbException.require;

/** Decompresses one LZF string in parts. It keeps only the window that matches can refer to. */
final class Lzf {
    private static final int WINDOW_BYTES = 8 << 10;

    /**
     * The highest possible compression ratio: a 3-byte back-reference expands to at most 264 bytes.
     */
    private static final int RATIO_MAX = 88;

    private static final String MALFORMED = "a compressed string is malformed";

    private final RdbInput input;
    private final long length;
    private final byte[] window;
    private long produced;

    // The bytes left in the current run, and its back-reference distance (0 for a literal run).
    private int runBytes;
    private int distance;

    Lzf(RdbInput input, long length) {
        require(
                length >= 0 && length <= input.remaining() * RATIO_MAX,
                "a compressed string declares an impossible length");
        this.input = input;
        this.length = length;
        window = new byte[(int) Math.min(length, WINDOW_BYTES)];
    }

    /** Fills an array with the next bytes, and returns it. */
    byte[] fill(byte[] part) {
        for (int i = 0; i < part.length; i++, runBytes--) {
            if (runBytes == 0) {
                startRun();
            }
            part[i] = distance == 0 ? (byte) input.next() : window[index(produced - distance)];
            window[index(produced++)] = part[i];
        }
        require(produced < length || (runBytes == 0 && input.remaining() == 0), MALFORMED);
        return part;
    }

    private void startRun() {
        int control = input.next();
        int size = control >>> 5;
        if (size == 0) {
            runBytes = control + 1;
            distance = 0;
        } else {
            runBytes = 2 + size + (size == 7 ? input.next() : 0);
            distance = 1 + ((control & 0x1f) << 8 | input.next());
            require(distance <= produced, MALFORMED);
        }
    }

    private static int index(long position) {
        return (int) position & (WINDOW_BYTES - 1);
    }
}
