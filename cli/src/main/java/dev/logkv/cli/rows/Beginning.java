package dev.logkv.cli.rows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;

/**
 * The first bytes of a stream, read ahead for format detection. The sample is kept smaller than one
 * import batch (1,000 lines). A program that writes to a pipe may wait until its first batch is
 * stored, so reading further could block forever.
 *
 * @param bytes the sample
 * @param isComplete whether the sample is the whole stream
 * @param all the whole stream, including the sample
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Beginning(byte[] bytes, boolean isComplete, InputStream all) {

    private static final int SIZE = 4 << 10;

    /** The limit to which the sample grows to cover a long header line. */
    private static final int SIZE_MAX = 1 << 20;

    static Beginning of(InputStream in) throws IOException {
        var start = new ByteArrayOutputStream(SIZE);
        int lineEnd = 0;
        boolean isComplete = false;
        while (start.size() < SIZE
                || (start.size() - lineEnd > SIZE / 2 && start.size() < SIZE_MAX)) {
            byte[] more = in.readNBytes(SIZE);
            isComplete = more.length < SIZE;
            if (more.length == 0) {
                break;
            }
            for (int i = 0; i < more.length; i++) {
                lineEnd = more[i] == '\n' || more[i] == '\r' ? start.size() + i + 1 : lineEnd;
            }
            start.write(more);
        }
        byte[] bytes = start.toByteArray();
        return new Beginning(
                bytes, isComplete, new SequenceInputStream(new ByteArrayInputStream(bytes), in));
    }
}
