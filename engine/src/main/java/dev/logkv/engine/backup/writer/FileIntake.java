package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Transfers;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.table.Table;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Copies immutable files (tables and value segments) into a repository, with deduplication. A new
 * file is fully verified before a backup refers to it. A chunk is shared if its digest matches, and
 * rewritten if it is missing or known to be corrupt. Engine threads only.
 */
final class FileIntake implements AutoCloseable {

    /** Verifies a file after it was copied. */
    private interface Check {
        void run(MemorySegment bytes) throws IOException;
    }

    private record Uploaded(Chunk chunk, int newBytes) {}

    private final Repository repository;
    private final ObjectStore objects;
    private final StoredState state;
    private final UUID storeId;
    private final ProgressCounter progress;
    private final Transfers transfers;

    /** The finished files, by their names in the store. */
    private final Map<String, StoredFile> taken = new HashMap<>();

    private long newBytes;

    FileIntake(Repository repository, StoredState state, ProgressCounter progress) {
        this.repository = repository;
        this.objects = repository.objects();
        this.state = state;
        this.storeId = state.storeId();
        this.progress = progress;
        this.transfers = objects.transfers(progress);
    }

    /**
     * Starts to copy or share a table.
     *
     * @throws LogKVException.Corruption if it or an earlier file is corrupt
     */
    void table(StoreFile table, long number) throws IOException {
        take(table, bytes -> Table.of(bytes, table.name(), number, storeId, null).checkSums());
    }

    /** Starts to copy or share a value segment, like {@link #table}. */
    void values(StoreFile segment, long id) throws IOException {
        take(segment, bytes -> checkValues(bytes, segment.name(), id));
    }

    private void checkValues(MemorySegment bytes, String name, long id) throws IOException {
        SegmentHeader header = SegmentHeader.read(bytes, name, id);
        if (!header.storeId().equals(storeId)) {
            throw new LogKVException.Corruption(
                    name, 0, "it belongs to store %s, not %s".formatted(header.storeId(), storeId));
        }
        RecordScanner records = new RecordScanner(bytes, header, bytes.byteSize());
        while (records.next()) {
            // next() verifies each record
        }
        if (records.end() < bytes.byteSize()) {
            throw new LogKVException.Corruption(name, records.end(), records.stop());
        }
    }

    private void take(StoreFile file, Check check) throws IOException {
        long bytes = file.size();
        if (bytes == 0) {
            throw new LogKVException.Corruption(file.name(), 0, "the file is empty");
        }
        List<StoredFile> candidates = repository.known().of(file.name());
        for (StoredFile candidate : candidates) {
            if (candidate.chunks().isEmpty()
                    && candidate.bytes() == bytes
                    && isSame(file, candidate)) {
                taken.put(file.name(), candidate);
                return;
            }
        }
        for (StoredFile candidate : candidates) {
            if (candidate.chunks().isEmpty() && candidate.bytes() == bytes) {
                verify(file, check);
                if (UnchunkedRepair.file(objects, candidate, ByteSource.of(file)) > 0) {
                    newBytes += bytes;
                    taken.put(file.name(), candidate);
                    return;
                }
            }
        }
        long generation = repository.generation();
        CRC32C checksum = new CRC32C();
        List<Chunk> chunks = new ArrayList<>();
        for (long at = 0; at < bytes; at += Chunk.BYTES_MAX) {
            long offset = at;
            byte[] content = ByteSource.of(file).read(at, Chunk.bytesAt(at, bytes));
            checksum.update(content);
            transfers.submit(
                    () -> upload(file.name(), offset, content, generation, candidates),
                    uploaded -> {
                        chunks.add(uploaded.chunk);
                        newBytes += uploaded.newBytes;
                        if (uploaded.chunk.end() == bytes) {
                            int sum = (int) checksum.getValue();
                            var stored =
                                    new StoredFile(
                                            RepositoryFiles.wholeName(file.name(), bytes, sum),
                                            bytes,
                                            sum,
                                            chunks);
                            int known = candidates.indexOf(stored);
                            if (known < 0) {
                                verify(file, check);
                            }
                            taken.put(file.name(), known < 0 ? stored : candidates.get(known));
                        }
                        progress.add(uploaded.chunk.bytes());
                    });
        }
    }

    private boolean isSame(StoreFile file, StoredFile unchunked) throws IOException {
        CRC32C checksum = new CRC32C();
        return objects.startsLike(
                        unchunked.name(),
                        ByteSource.of(file),
                        unchunked.bytes(),
                        checksum,
                        progress)
                && (int) checksum.getValue() == unchunked.checksum();
    }

    /**
     * Stores one chunk of a file, reusing a candidate's chunk if it has the same offset and digest.
     * Runs on a {@link Transfers} thread.
     */
    private Uploaded upload(
            String file, long offset, byte[] content, long generation, List<StoredFile> candidates)
            throws IOException {
        UUID digest = objects.digest(content);
        Chunk chunk =
                candidates.stream()
                        .flatMap(candidate -> candidate.chunks().stream())
                        .filter(known -> known.offset() == offset && known.digest().equals(digest))
                        .findFirst()
                        .orElse(new Chunk(offset, content.length, digest, generation));
        return new Uploaded(chunk, objects.ensure(chunk.name(file), content));
    }

    private void verify(StoreFile file, Check check) throws IOException {
        try (Arena arena = state.newArena()) {
            check.run(file.map(file.size(), false, arena));
        } catch (InternalError e) {
            throw new IOException("cannot read " + file.name(), e);
        }
    }

    /** Waits until all files are durable, and returns them by their names in the store. */
    Map<String, StoredFile> finish() throws IOException {
        transfers.finish();
        return taken;
    }

    @Override
    public void close() {
        transfers.close();
    }

    /** Returns the number of bytes added to the repository. */
    long newBytes() {
        return newBytes;
    }
}
