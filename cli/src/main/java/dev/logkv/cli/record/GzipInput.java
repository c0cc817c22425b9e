package dev.logkv.cli.record;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Decompresses every member of a gzip stream, and throws {@link ZipException} if anything but zeros
 * follows the last one. {@link GZIPInputStream} alone ends silently at an invalid or truncated
 * header, and in some JDKs also when a pipe is empty after a member. Not thread-safe.
 */
final class GzipInput extends GZIPInputStream {

    private static final int BUFFER_BYTES = 16 << 10;

    /** The checksum and the length that end a member. */
    private static final int TRAILER_BYTES = 8;

    private final Source source;

    /** The position in the source at which the inflater's input ends. */
    private long filledTo;

    /** Counts the compressed bytes, and notes where only zeros follow. */
    private static final class Source extends FilterInputStream {
        long position;
        long paddingFrom;

        Source(InputStream in) {
            super(in);
        }

        @Override
        public int available() {
            return 1; // makes the decompressor wait for another member
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = in.read(target, offset, length);
            int end = count;
            while (end > 0 && target[offset + end - 1] == 0) {
                end--;
            }
            paddingFrom = end > 0 ? position + end : paddingFrom;
            position += Math.max(0, count);
            return count;
        }
    }

    private GzipInput(Source source) throws IOException {
        super(source, BUFFER_BYTES);
        this.source = source;
    }

    static InputStream of(InputStream compressed) throws IOException {
        return new GzipInput(new Source(compressed));
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = super.read(target, offset, length);
        if (count < 0) {
            long memberEnd = filledTo - inf.getRemaining() + TRAILER_BYTES;
            do {
                if (source.paddingFrom > memberEnd) {
                    throw new ZipException("no valid member follows the trailer");
                }
            } while (source.read(buf, 0, buf.length) >= 0);
        }
        return count;
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        filledTo = source.position;
    }
}
