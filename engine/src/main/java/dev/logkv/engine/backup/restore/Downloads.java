package dev.logkv.engine.backup.restore;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;

/**
 * Reads and verifies the files of backups, several chunks at a time. Engine threads only; not
 * thread-safe.
 */
record Downloads(ObjectStore objects, Job job) implements AutoCloseable {

    /**
     * Receives the parts of a file in order. The whole file has been verified when the last one
     * arrives.
     */
    @FunctionalInterface
    interface Target {
        void write(long offset, MemorySegment piece) throws IOException;
    }

    Downloads(ObjectStore objects, ProgressCounter progress) {
        this(objects, new Job(objects, progress));
    }

    /**
     * Starts to read a file, whose parts follow those of the earlier files.
     *
     * @throws LogKVException.Corruption if this file or an earlier one is corrupt or missing
     */
    void add(StoredFile file, Target target) throws IOException {
        CRC32C checksum = new CRC32C();
        for (Chunk chunk : file.chunks()) {
            job.submit(
                    () -> read(chunk, file),
                    content -> deliver(file, chunk.offset(), content, checksum, target));
        }
        for (long at = 0; file.chunks().isEmpty() && at < file.bytes(); at += Chunk.BYTES_MAX) {
            long offset = at;
            int bytes = Chunk.bytesAt(at, file.bytes());
            job.submit(
                    () -> objects.unchunked(file.name()).read(offset, bytes),
                    content -> deliver(file, offset, content, checksum, target));
        }
    }

    /**
     * Reads a chunk. Its digest is verified only if its size is wrong, because the checksum of the
     * whole file detects any other corruption.
     */
    private byte[] read(Chunk chunk, StoredFile file) throws IOException {
        byte[] content = objects.readWithoutDigest(chunk.name(file.name()));
        return content.length == chunk.bytes() ? content : objects.read(chunk.name(file.name()));
    }

    private void deliver(
            StoredFile file, long offset, byte[] content, CRC32C checksum, Target target)
            throws IOException {
        int bytes = (int) Math.min(content.length, file.bytes() - offset);
        checksum.update(content, 0, bytes);
        if (offset + bytes == file.bytes() && (int) checksum.getValue() != file.checksum()) {
            for (Chunk chunk : file.chunks()) {
                // Verifies the chunk's digest, so that the exception names the corrupt chunk.
                objects.read(chunk.name(file.name()));
            }
            throw Reports.wrongChecksum(file.name(), file.bytes());
        }
        target.write(offset, MemorySegment.ofArray(content).asSlice(0, bytes));
        job.progress.add(bytes);
    }

    @Override
    public void close() {
        job.close();
    }
}
