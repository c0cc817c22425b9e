package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * Checksums, compares and copies file ranges through a buffer, and reports progress. Engine threads
 * only; not thread-safe.
 */
final class FileCopier {

    private final ProgressListener listener;
    private final byte[] buffer = new byte[StoreFile.CALL_BYTES];

    /** A buffer for the target's existing bytes; allocated lazily. */
    private byte[] other = {};

    private long done;
    private long total;

    /**
     * Creates a copier.
     *
     * @param total the number of bytes that will be processed or {@linkplain #skip skipped}
     */
    FileCopier(ProgressListener listener, long total) {
        this.listener = listener;
        this.total = total;
    }

    /** Adds to the expected total. */
    void expect(long bytes) {
        total += bytes;
    }

    /** Counts bytes as done and reports progress. */
    void skip(long bytes) {
        done += bytes;
        listener.progress(Math.min(done, total), total);
    }

    /** Adds a range of a file to a checksum. */
    void read(StoreFile file, long from, long to, CRC32C checksum) throws IOException {
        for (long at = from; at < to; ) {
            int count = load(file, at, to, buffer);
            checksum.update(buffer, 0, count);
            at += count;
            skip(count);
        }
    }

    /**
     * Copies a range of a file to the same offset in the target, and adds it to a checksum. Chunks
     * that the target already has are not rewritten.
     */
    void copy(StoreFile source, long from, long to, StoreFile target, CRC32C checksum)
            throws IOException {
        long there = Math.min(to, target.size());
        for (long at = from; at < to; ) {
            int count = load(source, at, to, buffer);
            checksum.update(buffer, 0, count);
            if (at + count > there || !isThere(target, at, count)) {
                target.write(at, MemorySegment.ofArray(buffer).asSlice(0, count));
            }
            at += count;
            skip(count);
        }
    }

    /**
     * Returns whether a copy starts with the first {@code bytes} bytes of its source. All of these
     * source bytes are added to the checksum, regardless of the result.
     */
    boolean compare(StoreFile source, long bytes, StoreFile copy, CRC32C checksum)
            throws IOException {
        boolean isSame = copy.size() >= bytes;
        for (long at = 0; at < bytes; ) {
            int count = load(source, at, bytes, buffer);
            checksum.update(buffer, 0, count);
            isSame = isSame && isThere(copy, at, count);
            at += count;
            skip(count);
        }
        if (!isSame) {
            expect(bytes); // the source will be read again
        }
        return isSame;
    }

    /** Returns whether a file is readable and its prefix matches a recorded length and checksum. */
    boolean matches(StoreFile file, StoredFile recorded) {
        CRC32C checksum = new CRC32C();
        expect(recorded.bytes());
        try {
            read(file, 0, recorded.bytes(), checksum);
        } catch (IOException | LogKVException.Corruption unreadable) {
            return false;
        }
        return (int) checksum.getValue() == recorded.checksum();
    }

    /** Returns whether the target is readable at an offset and matches the buffer there. */
    private boolean isThere(StoreFile target, long at, int count) {
        other = other.length == 0 ? new byte[buffer.length] : other;
        try {
            load(target, at, at + count, other);
        } catch (IOException unreadable) {
            return false; // the chunk is then rewritten
        }
        return Arrays.equals(buffer, 0, count, other, 0, count);
    }

    /** Reads one chunk, which ends at {@code to} or at the next multiple of the buffer's length. */
    private static int load(StoreFile file, long from, long to, byte[] target) throws IOException {
        int wanted = (int) Math.min(to - from, target.length - from % target.length);
        long count = file.read(from, MemorySegment.ofArray(target).asSlice(0, wanted));
        if (count < wanted) {
            throw new LogKVException.Corruption(
                    file.name(),
                    from + count,
                    String.format(Locale.ROOT, "unexpected end of file; expected %,d bytes", to));
        }
        return wanted;
    }
}
