package dev.logkv.engine.backup.writer;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.ByteSource;
import dev.logkv.engine.backup.format.StoredFile;
import dev.logkv.engine.backup.format.StoredPart;
import dev.logkv.engine.backup.repository.Job;
import dev.logkv.engine.backup.repository.ProgressCounter;
import dev.logkv.engine.backup.repository.Repository;
import dev.logkv.engine.backup.repository.Transfers;
import dev.logkv.engine.backup.repository.Transfers.Sink;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.values.ValueSegment;
import dev.logkv.engine.store.checkpoint.StoredState.LogPart;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies log segments, copies them with {@link LogChunks}, and describes them for a backup. Each
 * method passes its result to a sink, and returns the task that uploads the rest, if any. Engine
 * threads only.
 */
final class LogIntake {

    private final Supplier<Arena> arenas;
    private final UUID storeId;
    private final LogChunks chunks;

    /** The copied segments that tables point into, by number; they may also be parts of the log. */
    private final Map<Long, Sealed> sealed = new HashMap<>();

    private record Sealed(StoredFile file, long lastMillis) {}

    LogIntake(
            Repository repository, UUID storeId, Supplier<Arena> arenas, ProgressCounter progress) {
        this.arenas = arenas;
        this.storeId = storeId;
        this.chunks = new LogChunks(repository, progress);
    }

    /** Copies the used part of a segment whose records have been verified. */
    Job.@Nullable Task take(Transfers transfers, LogPart part, Sink<StoredPart> sink)
            throws IOException {
        return take(transfers, part, part.lastMillis(), sink);
    }

    private Job.@Nullable Task take(
            Transfers transfers, LogPart part, long lastMillis, Sink<StoredPart> sink)
            throws IOException {
        // The header of an empty segment may not be in its file yet.
        ByteSource source =
                part.usedBytes() == SegmentHeader.BYTES
                        ? (_, _) -> part.header().toBytes()
                        : ByteSource.of(part.file());
        return chunks.take(
                transfers,
                source,
                part.header(),
                part.usedBytes(),
                taken -> sink.accept(describe(part, taken, lastMillis)));
    }

    /**
     * Copies a sealed segment whose extent is known only from its successor's header. Its records
     * are verified first, which also yields the time of the last one.
     *
     * @throws LogKVException.Corruption if it is corrupt, in which case nothing is written
     */
    Job.@Nullable Task takeUnread(Transfers transfers, LogPart part, Sink<StoredPart> sink)
            throws IOException {
        Sealed taken = sealed.get(part.header().number());
        if (taken != null && taken.file().bytes() == part.usedBytes()) {
            transfers.deliver(describe(part, taken.file(), taken.lastMillis()), sink);
            return null;
        }
        try (Arena arena = arenas.get()) {
            long bytes = Math.min(part.usedBytes(), part.file().size());
            RecordScanner records =
                    new RecordScanner(part.file().map(bytes, false, arena), part.header(), bytes);
            records.readTo(part.usedBytes(), part.file().name());
            return take(transfers, part, records.timeMillis(), sink);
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
     * Copies a whole segment that tables point into.
     *
     * @throws LogKVException.Corruption if it is corrupt, in which case it is not added
     */
    Job.@Nullable Task takeSealed(
            Transfers transfers, StoreFile segment, long number, Sink<StoredFile> sink)
            throws IOException {
        try (Arena arena = arenas.get()) {
            MemorySegment bytes = segment.map(segment.size(), false, arena);
            ValueSegment values = ValueSegment.of(number, bytes, arena, null);
            values.check(storeId, segment.size());
            LogKVException.Corruption problem = values.inspect();
            if (problem != null) {
                throw problem;
            }
            SegmentHeader header = SegmentHeader.read(bytes, segment.name(), number);
            RecordScanner records = end(bytes, header);
            long lastMillis = records.timeMillis();
            return chunks.take(
                    transfers,
                    ByteSource.of(segment),
                    header,
                    records.end(),
                    taken -> {
                        sealed.put(number, new Sealed(taken, lastMillis));
                        sink.accept(taken);
                    });
        }
    }

    private static RecordScanner end(MemorySegment bytes, SegmentHeader header) throws IOException {
        RecordScanner records = new RecordScanner(bytes, header, bytes.byteSize());
        while (records.next()) {
            // next() verifies each record
        }
        return records;
    }
}
