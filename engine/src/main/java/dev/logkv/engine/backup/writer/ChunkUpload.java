package dev.logkv.engine.backup.writer;

import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.Pace;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores the rest of a file as chunks, one in each step. A chunk is shared if its digest matches,
 * and written again if it is missing or known to be corrupt. The file is therefore cut like its
 * stored copy, or like an interrupted upload, and otherwise by the {@link Pace}. Engine threads
 * only.
 */
final class ChunkUpload implements Job.Task {

    /**
     * The bytes to store.
     *
     * @param name the file's name in the store
     * @param candidates the stored files whose chunks the source may share
     */
    record Input(String name, ByteSource content, long bytes, List<StoredFile> candidates) {}

    private record Stored(Chunk chunk, int newBytes) {}

    /** The size of the next chunk, and how much of it will probably be uploaded. */
    private record Cut(int bytes, int uploadedBytes) {}

    private final Repository repository;
    private final ObjectStore objects;

    private final Input source;
    private final StoredFile prefix;
    private final CRC32C checksum;
    private final Job.Sink<StoredFile> sink;
    private final List<Chunk> chunks;
    private final long start;
    private long offset;

    /**
     * Creates the task.
     *
     * @param prefix the start of the file that is already stored. The upload begins after its last
     *     chunk, which may end before the prefix does
     * @param checksum that of the prefix; it is updated with the added bytes
     * @param sink receives the file, under the prefix's name, once all its chunks are durable
     */
    ChunkUpload(
            Repository repository,
            Input source,
            StoredFile prefix,
            CRC32C checksum,
            Job.Sink<StoredFile> sink) {
        this.repository = repository;
        this.objects = repository.objects();

        this.source = source;
        this.prefix = prefix;
        this.checksum = checksum;
        this.sink = sink;
        chunks = new ArrayList<>(prefix.chunks());
        start = chunks.isEmpty() ? 0 : chunks.getLast().end();
        offset = start;
        assert offset <= prefix.bytes() && prefix.bytes() < source.bytes;
    }

    @Override
    public boolean isReady(Job job) throws IOException {
        int bytes = cut().uploadedBytes;
        return (bytes == 0 || job.bytes() + bytes <= objects.pace().windowBytes()) && job.hasRoom();
    }

    @Override
    public Job.@Nullable Task run(Job job) throws IOException {
        if (job.bytes() == 0) {
            repository.measureLatencyIfDue();
        }
        long at = offset;
        Cut cut = cut();
        byte[] content = source.content.read(at, cut.bytes);
        int old = Math.clamp(prefix.bytes() - at, 0, content.length);
        checksum.update(content, old, content.length - old);
        offset += content.length;
        long generation = repository.generation();
        job.submit(
                () -> store(at, content, generation),
                cut.uploadedBytes,
                stored -> add(stored, old, job.progress));
        return offset < source.bytes ? this : null;
    }

    private Cut cut() throws IOException {
        int bytesMax = Chunk.bytesAt(offset, source.bytes);
        int pacedBytes = objects.pace().chunkBytes();
        Chunk known = knownAt(offset).findFirst().orElse(null);
        if (known != null) {
            return cut(known.bytes(), objects.isAvailable(known.name(source.name)));
        }
        long storedBytes =
                source.bytes - start > pacedBytes
                        ? repository.leftovers(source.name).getOrDefault(offset, 0L)
                        : 0;
        if (storedBytes < Pace.CHUNK_BYTES_MIN) {
            return cut(Math.min(bytesMax, pacedBytes), false);
        }
        // Encryption adds a little to the size, which is a power of two or ends the file.
        return cut(
                storedBytes >= bytesMax ? bytesMax : (int) Long.highestOneBit(storedBytes), true);
    }

    private Cut cut(int bytes, boolean seemsStored) {
        return new Cut(bytes, seemsStored && objects.isSharing() ? 0 : bytes);
    }

    private Stream<Chunk> knownAt(long at) {
        return source.candidates.stream()
                .filter(candidate -> candidate.bytes() == source.bytes)
                .flatMap(candidate -> candidate.chunks().stream())
                .filter(chunk -> chunk.offset() == at);
    }

    /** Runs on a {@link Job} thread. */
    private Stored store(long at, byte[] content, long generation) throws IOException {
        UUID digest = objects.digest(content);
        var fresh =
                new Chunk(
                        at, content.length, digest, generation, RepositoryFiles.isLog(source.name));
        Chunk chunk =
                knownAt(at)
                        .filter(known -> known.digest().equals(digest))
                        .findFirst()
                        .orElse(fresh);
        return new Stored(chunk, objects.ensure(chunk.name(source.name), content));
    }

    private void add(Stored stored, int oldBytes, ProgressCounter progress) throws IOException {
        chunks.add(stored.chunk);
        progress.addNew(stored.newBytes);
        if (stored.chunk.end() == source.bytes) {
            sink.accept(
                    new StoredFile(prefix.name(), source.bytes, (int) checksum.getValue(), chunks));
        }
        progress.add(stored.chunk.bytes() - oldBytes);
    }
}
