package dev.logkv.cli.record;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * Decompresses every member of a gzip stream, and throws {@link ZipException} if anything else
 * follows the last one. {@link GZIPInputStream} alone ends silently at an invalid or truncated
 * header, and in some JDKs also when a pipe is empty after a member. Not thread-safe.
 */
final class GzipInput extends GZIPInputStream {

    private static final int BUFFER_BYTES = 16 << 10;

    /** The checksum and the length that end a member. */
    private static final int TRAILER_BYTES = 8;

    private final BoundedInputStream source;

    /** The position in the source at which the inflater's input ends. */
    private long filledTo;

    private GzipInput(BoundedInputStream source) throws IOException {
        super(source, BUFFER_BYTES);
        this.source = source;
    }

    static InputStream of(InputStream compressed) throws IOException {
        var neverEmpty =
                new FilterInputStream(compressed) {
                    @Override
                    public int available() {
                        return 1; // makes the decompressor wait for another member
                    }
                };
        return new GzipInput(BoundedInputStream.builder().setInputStream(neverEmpty).get());
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = super.read(target, offset, length);
        if (count < 0) {
            long bytesAfterData = inf.getRemaining() + source.getCount() - filledTo;
            if (bytesAfterData != TRAILER_BYTES || source.read() >= 0) {
                throw new ZipException("no valid member follows the trailer");
            }
        }
        return count;
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        filledTo = source.getCount();
    }
}
