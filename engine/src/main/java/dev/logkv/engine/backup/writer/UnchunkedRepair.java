package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.DirectoryStorage;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Rewrites a corrupt or missing file of format version 1 or 2 from the store's copy of that file,
 * which repairs the backups that refer to it. Engine threads only, with the repository locked.
 */
final class UnchunkedRepair {
    private UnchunkedRepair() {}

    /** Repairs a file from a verified source, and returns the number of bytes written. */
    static long file(ObjectStore objects, StoredFile recorded, ByteSource source)
            throws IOException {
        // Checksums can collide, so an intact file is never replaced.
        if (objects.storage() instanceof DirectoryStorage directory
                && !objects.unchunked(recorded.name()).matches(recorded)
                && source.matches(recorded)) {
            directory.copy(recorded.name(), source, recorded.bytes());
            return recorded.bytes();
        }
        return 0;
    }

    /** Repairs the variants of a log segment, like {@link #file}. */
    static long log(Repository repository, ByteSource segment, SegmentHeader header, long bytes)
            throws IOException {
        long written = 0;
        for (StoredFile variant : repository.known().unchunkedLogs(header.number())) {
            if (variant.bytes() <= bytes && hadHeader(repository, variant.name(), header)) {
                written += file(repository.objects(), variant, segment);
            }
        }
        return written;
    }

    /**
     * Returns whether a backed-up log file had the given header, or true if that is unknown. The
     * file's checksum cannot show this: a header ends with its own CRC, so the CRC of the whole
     * file is the same for every valid header.
     */
    private static boolean hadHeader(Repository repository, String name, SegmentHeader header)
            throws IOException {
        try {
            byte[] found = repository.objects().unchunked(name).read(0, SegmentHeader.BYTES);
            if (Envelope.isIntact(MemorySegment.ofArray(found))) {
                return Arrays.equals(found, header.toBytes());
            }
        } catch (LogKVException.Corruption lost) {
            // Fall back to the header fields that the backups' metadata records.
        }
        for (StoredBackup backup : repository.contents().backups()) {
            for (StoredPart part : backup.parts()) {
                if (part.file().name().equals(name)) {
                    return backup.storeId().equals(header.storeId())
                            && part.begin().equals(LogAnchor.at(header))
                            && part.createdMillis() == header.createdMillis();
                }
            }
        }
        return true;
    }
}
