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
 * Reads, compares and copies parts of files through a buffer, and tells how far that has come.
 * Engine threads only; for one thread.
 */
final class FileCopier {

    private final ProgressListener listener;
    private final byte[] buffer = new byte[StoreFile.CALL_BYTES];

    /** What is in the target already; made when it is first needed. */
    private byte[] other = {};

    private long done;
    private long total;

    /**
     * @param total how many bytes will pass, or be {@linkplain #skip left out}
     */
    FileCopier(ProgressListener listener, long total) {
        this.listener = listener;
        this.total = total;
    }

    /** Says that more will pass than was expected. */
    void expect(long bytes) {
        total += bytes;
    }

    /** Says that something need not pass. */
    void skip(long bytes) {
        done += bytes;
        listener.progress(Math.min(done, total), total);
    }

    /** Adds a part of a file to a checksum. */
    void read(StoreFile file, long from, long to, CRC32C checksum) throws IOException {
        for (long at = from; at < to; ) {
            int count = load(file, at, to, buffer);
            checksum.update(buffer, 0, count);
            at += count;
            skip(count);
        }
    }

    /**
     * Copies a part of a file to the same place in another one, and adds it to a checksum. What is
     * there already is not written again.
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
     * Returns whether a copy begins with the first bytes of its source. All of these are added to a
     * checksum, whatever the result.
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
            expect(bytes); // the source passes again
        }
        return isSame;
    }

    /** Returns whether a file is readable and begins with bytes that have a recorded checksum. */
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

    /** Returns whether a file has the bytes in the buffer at an offset, and can be read there. */
    private boolean isThere(StoreFile target, long at, int count) {
        other = other.length == 0 ? new byte[buffer.length] : other;
        try {
            load(target, at, at + count, other);
        } catch (IOException unreadable) {
            return false; // so it is written again
        }
        return Arrays.equals(buffer, 0, count, other, 0, count);
    }

    /** Reads up to the end of the buffer, or to a multiple of its length. */
    private static int load(StoreFile file, long from, long to, byte[] target) throws IOException {
        int wanted = (int) Math.min(to - from, target.length - from % target.length);
        long count = file.read(from, MemorySegment.ofArray(target).asSlice(0, wanted));
        if (count < wanted) {
            throw new LogKVException.Corruption(
                    file.name(),
                    from + count,
                    String.format(Locale.ROOT, "the file ends, and %,d bytes are expected", to));
        }
        return wanted;
    }
}
