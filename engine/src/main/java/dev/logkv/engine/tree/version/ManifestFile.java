package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.UUID;

/**
 * One manifest file, open for appending. It is preallocated to its full length, so an append cannot
 * run out of space, and a file that is shorter than its header says is corrupt.
 *
 * <p>Not thread-safe. After any failure it is closed and never used again.
 */
final class ManifestFile implements AutoCloseable {

    private static final int BLOCK_BYTES = 4096;

    /** The extra space for edits in a file, as a multiple of the size of its initial version. */
    private static final int GROWTH = 3;

    /**
     * Maximum bytes of edits in one file, which bounds the replay time when the store is opened.
     */
    private static final long EDIT_BYTES_MAX = 64 << 20;

    /** The divisor that limits a new file's space for edits to 1/16 of the free disk space. */
    private static final int FREE_SPACE_PART = 16;

    private final StoreFile file;
    private final ManifestHeader header;
    private long end;
    private boolean hasEdits;

    private ManifestFile(StoreFile file, ManifestHeader header, long end) {
        this.file = file;
        this.header = header;
        this.end = end;
    }

    /**
     * Creates a file that starts with a version. Its bytes and its name are durable when this
     * returns. If this throws, the file may or may not exist after a crash.
     *
     * <p>On an almost full disk, the file is shorter than {@linkplain #capacity usual}. Otherwise
     * its room for edits would take the space that flushes and compactions need to reclaim garbage.
     *
     * @param roomBytes minimum space for edits on a disk that is not full, in bytes
     */
    static ManifestFile create(
            Directory directory,
            UUID storeId,
            long number,
            long hashSeed,
            Version version,
            long roomBytes)
            throws IOException {
        byte[] record = ManifestRecord.of(version);
        long used = ManifestHeader.BYTES + (long) record.length;
        long spareBytes = Math.max(0, directory.freeBytes() - used) / FREE_SPACE_PART;
        long capacity = Math.min(capacity(record, roomBytes), length(record, spareBytes));
        ManifestHeader header = new ManifestHeader(storeId, number, hashSeed, capacity);
        ManifestRecord.seal(record, header, ManifestHeader.BYTES);
        boolean hasBranch = !version.branch().equals(Version.TRUNK);
        String unfinished = ManifestFiles.unfinishedName(number);
        StoreFile file = directory.create(unfinished);
        try {
            file.allocate(0, capacity);
            file.write(0, MemorySegment.ofArray(header.toBytes(hasBranch)));
            file.write(ManifestHeader.BYTES, MemorySegment.ofArray(record));
            file.fsync();
            directory.rename(unfinished, ManifestFiles.name(number));
            directory.sync();
            return new ManifestFile(file, header, used);
        } catch (Throwable failure) {
            discard(directory, unfinished, file, failure);
            throw failure;
        }
    }

    long capacity() {
        return header.capacity();
    }

    /** Returns the usual length of a file that starts with the given version record. */
    static long capacity(byte[] record, long roomBytes) {
        return length(record, Math.min((long) GROWTH * record.length + roomBytes, EDIT_BYTES_MAX));
    }

    /** Returns the length of a file with a version record and space for edits. */
    static long length(byte[] record, long editBytes) {
        long bytes = ManifestHeader.BYTES + (long) record.length + editBytes;
        return Math.ceilDiv(bytes, BLOCK_BYTES) * BLOCK_BYTES;
    }

    /** Deletes an unfinished file, so that it does not take the last space on a full disk. */
    private static void discard(
            Directory directory, String unfinished, StoreFile file, Throwable failure) {
        Cleanup.after(failure, file::close);
        Cleanup.after(failure, () -> directory.deleteIfPresent(unfinished));
    }

    /** Reads an entire manifest file. */
    static byte[] read(StoreFile file) throws IOException {
        long size = file.size();
        if (size > Integer.MAX_VALUE - Long.BYTES) {
            throw new LogKVException.Corruption(
                    file.name(),
                    0,
                    String.format(
                            Locale.ROOT, "the file has %,d bytes, too many for a manifest", size));
        }
        byte[] bytes = new byte[(int) size];
        long read = file.read(0, MemorySegment.ofArray(bytes));
        if (read < size) {
            throw new IOException(
                    String.format(
                            Locale.ROOT,
                            "%s has %,d bytes, but only %,d could be read",
                            file.name(),
                            size,
                            read));
        }
        return bytes;
    }

    boolean hasEdits() {
        return hasEdits;
    }

    boolean hasRoom(long bytes) {
        return bytes <= header.capacity() - end;
    }

    /** Appends a record and syncs it. */
    void append(byte[] record) throws IOException {
        assert hasRoom(record.length) : "the file must not outgrow the length in its header";
        ManifestRecord.seal(record, header, end);
        file.write(end, MemorySegment.ofArray(record));
        file.fsync();
        end += record.length;
        hasEdits = true;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
