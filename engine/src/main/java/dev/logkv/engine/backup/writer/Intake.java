package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.RepositoryFiles;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.Job.Sink;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.store.checkpoint.StoredState.LogPart;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.format.TableFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Copies a store's files into a repository, with deduplication. A new file is fully verified before
 * a backup refers to it. Each method passes its result to a sink, and returns the task that uploads
 * the rest, if any. Engine threads only.
 */
final class Intake {

    private final Repository repository;

    private final Supplier<Arena> arenas;
    private final UUID storeId;
    private final LogChunks chunks;

    /** The copied segments that tables point into, by number; they may also be parts of the log. */
    private final Map<Long, Sealed> sealed = new HashMap<>();

    private record Sealed(StoredFile file, long lastMillis) {}

    Intake(Repository repository, UUID storeId, Supplier<Arena> arenas) {
        this.repository = repository;

        this.arenas = arenas;
        this.storeId = storeId;
        this.chunks = new LogChunks(repository);
    }

    /** Copies the used part of a segment whose records have been verified. */
    Job.@Nullable Task take(Job job, LogPart part, Sink<StoredPart> sink) throws IOException {
        return take(job, part, part.lastMillis(), sink);
    }

    private Job.@Nullable Task take(Job job, LogPart part, long lastMillis, Sink<StoredPart> sink)
            throws IOException {
        // An empty log segment's file may still lack its header, so upload the header from memory.
        ByteSource source =
                part.usedBytes() == SegmentHeader.BYTES
                        ? (_, _) -> part.header().toBytes()
                        : ByteSource.of(part.file());
        Sink<StoredFile> describer = taken -> sink.accept(describe(part, taken, lastMillis));
        return chunks.take(job, source, part.header(), part.usedBytes(), describer);
    }

    /**
     * Copies a sealed segment whose extent is known only from its successor's header. Its records
     * are verified first, which also yields the time of the last one.
     *
     * @throws LogKVException.Corruption if it is corrupt, in which case nothing is written
     */
    Job.@Nullable Task takeUnread(Job job, LogPart part, Sink<StoredPart> sink) throws IOException {
        Sealed taken = sealed.get(part.header().number());
        if (taken != null && taken.file().bytes() == part.usedBytes()) {
            job.deliver(describe(part, taken.file(), taken.lastMillis()), sink);
            return null;
        }
        try (Arena arena = arenas.get()) {
            long bytes = Math.min(part.usedBytes(), part.file().size());
            RecordScanner records =
                    new RecordScanner(part.file().map(bytes, false, arena), part.header(), bytes);
            records.readTo(part.usedBytes(), part.file().name());
            return take(job, part, records.timeMillis(), sink);
        }
    }

    private static StoredPart describe(LogPart part, StoredFile taken, long lastMillis) {
        return new StoredPart(
                taken,
                LogAnchor.at(part.header()),
                part.header().createdMillis(),
                part.lastChecksum(),
                part.nextSequence(),
                lastMillis);
    }

    /**
     * Copies or shares a table, or a whole segment that tables point into.
     *
     * @throws LogKVException.Corruption if the file is corrupt; the task may throw that too
     */
    Job.@Nullable Task take(Job job, StoreFile file, Sink<StoredFile> sink) throws IOException {
        OptionalLong segment = SegmentFiles.number(file.name());
        long bytes = file.size();
        if (segment.isPresent()) {
            return takeSealed(job, file, segment.getAsLong(), sink);
        } else if (bytes == 0) {
            throw new LogKVException.Corruption(file.name(), 0, "the file is empty");
        }
        List<StoredFile> candidates = repository.known().of(file.name());
        Sink<StoredFile> verifier =
                uploaded -> {
                    String name =
                            RepositoryFiles.wholeName(file.name(), bytes, uploaded.checksum());
                    var stored =
                            new StoredFile(name, bytes, uploaded.checksum(), uploaded.chunks());
                    int known = candidates.indexOf(stored);
                    if (known < 0) {
                        verify(file, RepositoryFiles.storeNumber(name));
                    }
                    sink.accept(known < 0 ? stored : candidates.get(known));
                };
        var source = new ChunkUpload.Input(file.name(), ByteSource.of(file), bytes, candidates);
        var nothing = new StoredFile(file.name(), 0, 0);
        return new ChunkUpload(repository, source, nothing, new CRC32C(), verifier);
    }

    private Job.@Nullable Task takeSealed(
            Job job, StoreFile segment, long number, Sink<StoredFile> sink) throws IOException {
        verify(segment, number);
        try (Arena arena = arenas.get()) {
            MemorySegment bytes = segment.map(segment.size(), false, arena);
            SegmentHeader header = SegmentHeader.read(bytes, segment.name(), number);
            var records = new RecordScanner(bytes, header, bytes.byteSize());
            while (records.next()) {
                // finds the end and the time of the last record
            }
            long lastMillis = records.timeMillis();
            Sink<StoredFile> recorder =
                    taken -> {
                        sealed.put(number, new Sealed(taken, lastMillis));
                        sink.accept(taken);
                    };
            return chunks.take(job, ByteSource.of(segment), header, records.end(), recorder);
        }
    }

    private void verify(StoreFile file, long number) throws IOException {
        try (Arena arena = arenas.get()) {
            MemorySegment bytes = file.map(file.size(), false, arena);
            if (TableFiles.number(file.name()).isPresent()) {
                Table.of(bytes, file.name(), number, storeId, null).checkSums();
                return;
            }
            long id = RepositoryFiles.isLog(file.name()) ? number : SegmentId.ofValues(number);
            ValueSegment values = ValueSegment.of(id, bytes, arena, null);
            values.check(storeId, file.size());
            values.checkRecords();
        } catch (InternalError e) {
            throw new IOException("cannot read " + file.name(), e);
        }
    }
}
