package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Pace;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores prefixes of log segments as chunks. Diverged stores can have different segments with the
 * same number, called variants. A segment that starts with the bytes of a stored variant reuses
 * that variant's chunks; any other segment becomes a new variant. Engine threads only; not
 * thread-safe.
 *
 * <p>A slow writer adds a tiny chunk every second. From time to time, a new chunk therefore also
 * covers the small ones before it, which costs no further request and keeps their number
 * logarithmic.
 */
final class LogChunks {
    /**
     * The size from which a chunk is never merged into a new chunk, so that a fast writer's log and
     * a backlog are uploaded only once.
     */
    private static final int LARGE_BYTES = Pace.CHUNK_BYTES_MIN;

    /** A chunk is replaced only by one that is this many times larger. */
    private static final int GROWTH = 16;

    private record Prefix(SegmentHeader header, StoredFile file, CRC32C checksum) {}

    private final Repository repository;
    private final ObjectStore objects;

    /** The last segment copied, with its running checksum, so that copying can resume there. */
    private @Nullable Prefix last;

    LogChunks(Repository repository) {
        this.repository = repository;
        this.objects = repository.objects();
    }

    /**
     * Starts to make the first bytes of a segment durable in the repository, and returns the task
     * that continues, if any. No other upload of that segment may be running.
     */
    Job.@Nullable Task take(
            Job job,
            ByteSource segment,
            SegmentHeader header,
            long bytes,
            Job.Sink<StoredFile> sink)
            throws IOException {
        Prefix prefix = last;
        last = null;
        if (prefix == null || !prefix.header.equals(header) || prefix.file.bytes() > bytes) {
            prefix = find(job, segment, header, bytes);
        }
        CRC32C checksum = prefix.checksum;
        Job.Sink<StoredFile> recorder =
                taken -> {
                    repository.known().add(taken);
                    last = new Prefix(header, taken, checksum);
                    sink.accept(taken);
                };
        if (prefix.file.bytes() == bytes) {
            job.deliver(prefix.file, recorder);
            return null;
        }
        var source =
                new ChunkUpload.Input(
                        SegmentFiles.name(header.number()), segment, bytes, List.of());
        StoredFile kept = kept(segment, prefix.file, bytes);
        return new ChunkUpload(repository, source, kept, checksum, recorder);
    }

    private Prefix find(Job job, ByteSource segment, SegmentHeader header, long bytes)
            throws IOException {
        for (StoredFile variant : repository.known().of(SegmentFiles.name(header.number()))) {
            long common = Math.min(variant.bytes(), bytes);
            List<Chunk> chunks =
                    variant.chunks().stream().filter(chunk -> chunk.offset() < common).toList();
            CRC32C checksum = new CRC32C();
            if (!chunks.isEmpty()
                    && share(job, segment, variant.name(), chunks, common, checksum)) {
                var file =
                        new StoredFile(variant.name(), common, (int) checksum.getValue(), chunks);
                return new Prefix(header, file, checksum);
            }
        }
        String name = repository.known().newVariant(header.number());
        return new Prefix(header, new StoredFile(name, 0, 0), new CRC32C());
    }

    /**
     * Returns whether the chunks match the first bytes of a segment. Uploads matching chunks again
     * if they are missing from the repository.
     */
    private boolean share(
            Job job,
            ByteSource segment,
            String file,
            List<Chunk> chunks,
            long bytes,
            CRC32C checksum)
            throws IOException {
        for (Chunk chunk : chunks) {
            int length = (int) (Math.min(chunk.end(), bytes) - chunk.offset());
            byte[] content = segment.read(chunk.offset(), length);
            if (content.length < chunk.bytes()) {
                if (!startsWith(chunk.name(file), content)) {
                    return false;
                }
            } else if (objects.digest(content).equals(chunk.digest())) {
                job.progress.addNew(objects.ensure(chunk.name(file), content));
            } else {
                return false;
            }
            checksum.update(content);
            job.progress.add(content.length);
        }
        return true;
    }

    private boolean startsWith(String chunk, byte[] content) throws IOException {
        try {
            return Arrays.mismatch(objects.read(chunk), content) == content.length;
        } catch (LogKVException.Corruption unreadable) {
            return false;
        }
    }

    /** Returns a stored prefix without the chunks that its extension to a length replaces. */
    private StoredFile kept(ByteSource segment, StoredFile prefix, long bytes) throws IOException {
        List<Chunk> chunks = new ArrayList<>(prefix.chunks());
        chunks.removeIf(chunk -> chunk.end() > prefix.bytes());
        List<Chunk> small = chunks.subList(firstReplaced(chunks, bytes), chunks.size());
        if (isUnchanged(segment, small)) {
            small.clear();
        }
        return new StoredFile(prefix.name(), prefix.bytes(), prefix.checksum(), chunks);
    }

    /**
     * Returns the index of the first chunk to merge into a new chunk that ends at {@code end}, or
     * {@code chunks.size()} if no chunks should be merged.
     */
    private int firstReplaced(List<Chunk> chunks, long end) {
        int first = chunks.size();
        long largest = 0;
        for (int i = chunks.size() - 1; i >= 0; i--) {
            largest = Math.max(largest, chunks.get(i).bytes());
            long merged = end - chunks.get(i).offset();
            // The new bytes come last, so they wait for the ones that are uploaded again.
            long repeated = chunks.getLast().end() - chunks.get(i).offset();
            boolean isSlow = repeated > objects.pace().incrementBytes();
            if (largest >= LARGE_BYTES || merged > Chunk.BYTES_MAX || isSlow) {
                break;
            }
            if (merged >= GROWTH * largest && chunks.size() - i >= GROWTH / 2) {
                first = i;
            }
        }
        return first;
    }

    /**
     * Returns whether the store's segment still matches the digests of the chunks. If the segment
     * has become corrupt, its bytes must not replace the intact chunks.
     */
    private boolean isUnchanged(ByteSource segment, List<Chunk> chunks) throws IOException {
        for (Chunk chunk : chunks) {
            if (!objects.digest(segment.read(chunk.offset(), chunk.bytes()))
                    .equals(chunk.digest())) {
                return false;
            }
        }
        return true;
    }
}
