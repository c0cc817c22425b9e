package dev.logkv.engine.log.retention;

import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.RecordFormat;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.SegmentSizes;
import dev.logkv.engine.log.retention.FinishedSegments.Finished;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * Removes the unused space from flushed segments that are kept for a hold. A file is replaced with
 * a copy instead of being truncated, because it may be mapped or hard-linked.
 *
 * <p>The header keeps the original capacity, since backups and feeds identify a segment by its
 * header. Recovery, which would reject that length, does not read flushed segments. A crash leaves
 * either file under the segment's name, and the next open deletes an unfinished copy.
 *
 * <p>Not thread-safe; engine threads only.
 */
public final class SegmentTrimmer {

    private static final int PIECE_BYTES = 256 << 10;

    private final Directory directory;
    private final FinishedSegments finished;

    public SegmentTrimmer(Directory directory, FinishedSegments finished) {
        this.directory = directory;
        this.finished = finished;
    }

    /**
     * Trims the oversized files, as far as there is space for a copy. Does nothing while the store
     * has readers.
     */
    public void trim() throws IOException {
        for (Finished file : finished.held()) {
            SegmentHeader next =
                    SegmentSizes.isOversized(file.bytes(), 0)
                            ? LogFiles.of(directory).header(file.number() + 1)
                            : null;
            if (next != null && SegmentSizes.isOversized(file.bytes(), next.previousBytes())) {
                // Keep the records and the zero terminator after them.
                long bytes = next.previousBytes() + RecordFormat.HEADER_BYTES;
                if (finished.hasSpaceFor(bytes) && !hasReaders()) {
                    trim(file, bytes);
                }
            }
        }
    }

    private boolean hasReaders() throws IOException {
        try (Directory.Exclusion alone = directory.exclude()) {
            return alone == null;
        }
    }

    private void trim(Finished file, long bytes) throws IOException {
        String unfinished = SegmentFiles.unfinishedName(file.number());
        directory.deleteIfPresent(unfinished); // A failed attempt may have left the temporary file.
        try {
            if (copy(file.name(), unfinished, bytes) && finished.replace(file, unfinished, bytes)) {
                directory.sync();
            } else {
                directory.deleteIfPresent(unfinished);
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, () -> directory.deleteIfPresent(unfinished));
            throw failure;
        }
    }

    /** Makes a durable copy of a file's first bytes. Returns false if the file was released. */
    private boolean copy(String from, String to, long bytes) throws IOException {
        try (StoreFile source = directory.openIfPresent(from)) {
            if (source == null) {
                return false;
            }
            try (StoreFile copy = directory.create(to)) {
                MemorySegment buffer = MemorySegment.ofArray(new byte[PIECE_BYTES]);
                for (long at = 0; at < bytes; at += PIECE_BYTES) {
                    MemorySegment piece = buffer.asSlice(0, Math.min(PIECE_BYTES, bytes - at));
                    if (source.read(at, piece) < piece.byteSize()) {
                        throw new IOException(from + " ends before its last record");
                    }
                    copy.write(at, piece);
                }
                copy.fsync();
            }
            return true;
        }
    }
}
