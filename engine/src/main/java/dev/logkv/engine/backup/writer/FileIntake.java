package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ObjectStore;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Transfers.Sink;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.store.checkpoint.StoredState;
import dev.logkv.engine.table.Table;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Copies immutable files (tables and value segments) into a repository, with deduplication. A new
 * file is fully verified before a backup refers to it. Each method passes the stored file to a
 * sink, and returns the task that uploads it, if any. Engine threads only.
 */
final class FileIntake {

    /** Verifies a file after it was copied. */
    private interface Check {
        void run(MemorySegment bytes) throws IOException;
    }

    private final Repository repository;
    private final ObjectStore objects;
    private final StoredState state;
    private final UUID storeId;
    private final ProgressCounter progress;

    FileIntake(Repository repository, StoredState state, ProgressCounter progress) {
        this.repository = repository;
        this.objects = repository.objects();
        this.state = state;
        this.storeId = state.storeId();
        this.progress = progress;
    }

    /**
     * Starts to copy or share a table.
     *
     * @throws LogKVException.Corruption if it is corrupt; the task may throw that too
     */
    Job.@Nullable Task table(StoreFile table, long number, Sink<StoredFile> sink)
            throws IOException {
        return take(
                table,
                sink,
                bytes -> Table.of(bytes, table.name(), number, storeId, null).checkSums());
    }

    /** Starts to copy or share a value segment, like {@link #table}. */
    Job.@Nullable Task values(StoreFile segment, long id, Sink<StoredFile> sink)
            throws IOException {
        return take(segment, sink, bytes -> checkValues(bytes, segment.name(), id));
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

    private Job.@Nullable Task take(StoreFile file, Sink<StoredFile> sink, Check check)
            throws IOException {
        long bytes = file.size();
        if (bytes == 0) {
            throw new LogKVException.Corruption(file.name(), 0, "the file is empty");
        }
        List<StoredFile> candidates = repository.known().of(file.name());
        for (StoredFile candidate : candidates) {
            if (candidate.chunks().isEmpty()
                    && candidate.bytes() == bytes
                    && isSame(file, candidate)) {
                sink.accept(candidate);
                return null;
            }
        }
        return new ChunkUpload(
                repository,
                progress,
                new ChunkUpload.Source(file.name(), ByteSource.of(file), bytes, candidates),
                new StoredFile(file.name(), 0, 0),
                new CRC32C(),
                uploaded -> {
                    String name =
                            RepositoryFiles.wholeName(file.name(), bytes, uploaded.checksum());
                    var stored =
                            new StoredFile(name, bytes, uploaded.checksum(), uploaded.chunks());
                    int known = candidates.indexOf(stored);
                    if (known < 0) {
                        verify(file, check);
                    }
                    sink.accept(known < 0 ? stored : candidates.get(known));
                });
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

    private void verify(StoreFile file, Check check) throws IOException {
        try (Arena arena = state.newArena()) {
            check.run(file.map(file.size(), false, arena));
        } catch (InternalError e) {
            throw new IOException("cannot read " + file.name(), e);
        }
    }
}
