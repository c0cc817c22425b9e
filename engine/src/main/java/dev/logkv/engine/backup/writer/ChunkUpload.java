package dev.logkv.engine.backup.writer;

import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Transfers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores the rest of a file as chunks, one in each step. A chunk is shared if its digest matches,
 * and written again if it is missing or known to be corrupt. Engine threads only.
 */
final class ChunkUpload implements Job.Task {

    /**
     * The bytes to store.
     *
     * @param candidates the stored files whose chunks the source may share
     */
    record Source(ByteSource content, long bytes, List<StoredFile> candidates) {}

    private record Stored(Chunk chunk, int newBytes) {}

    private final Repository repository;
    private final ProgressCounter progress;
    private final Source source;
    private final StoredFile prefix;
    private final CRC32C checksum;
    private final Transfers.Sink<StoredFile> sink;
    private final List<Chunk> chunks;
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
            ProgressCounter progress,
            Source source,
            StoredFile prefix,
            CRC32C checksum,
            Transfers.Sink<StoredFile> sink) {
        this.repository = repository;
        this.progress = progress;
        this.source = source;
        this.prefix = prefix;
        this.checksum = checksum;
        this.sink = sink;
        chunks = new ArrayList<>(prefix.chunks());
        offset = chunks.isEmpty() ? 0 : chunks.getLast().end();
        assert offset <= prefix.bytes() && prefix.bytes() < source.bytes;
    }

    @Override
    public boolean isReady(Transfers transfers) {
        return transfers.hasRoom();
    }

    @Override
    public Job.@Nullable Task run(Transfers transfers) throws IOException {
        long at = offset;
        byte[] content = source.content.read(at, Chunk.bytesAt(at, source.bytes));
        int old = Math.clamp(prefix.bytes() - at, 0, content.length);
        checksum.update(content, old, content.length - old);
        offset += content.length;
        long generation = repository.generation();
        transfers.submit(() -> store(at, content, generation), stored -> add(stored, old));
        return offset < source.bytes ? this : null;
    }

    /** Runs on a {@link Transfers} thread. */
    private Stored store(long at, byte[] content, long generation) throws IOException {
        ObjectStore objects = repository.objects();
        UUID digest = objects.digest(content);
        Chunk chunk =
                source.candidates.stream()
                        .flatMap(candidate -> candidate.chunks().stream())
                        .filter(known -> known.offset() == at && known.digest().equals(digest))
                        .findFirst()
                        .orElse(new Chunk(at, content.length, digest, generation));
        return new Stored(chunk, objects.ensure(chunk.name(prefix.name()), content));
    }

    private void add(Stored stored, int oldBytes) throws IOException {
        chunks.add(stored.chunk);
        progress.addNew(stored.newBytes);
        if (stored.chunk.end() == source.bytes) {
            sink.accept(
                    new StoredFile(prefix.name(), source.bytes, (int) checksum.getValue(), chunks));
        }
        progress.add(stored.chunk.bytes() - oldBytes);
    }
}
