package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.copy.StoredState.LogPart;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.RecordScanner;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.values.ValueSegment;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Copies log segments into a repository incrementally. Each segment is one file there, which grows
 * with the segment. Bytes past the last one that a backup references are ignored. A segment that
 * differs from the repository's copy, because the store diverged after a restore, gets a separate
 * file. Shared bytes are compared in full, and corrupt ones are rewritten. Engine threads only.
 */
final class LogIntake {

    private final Directory repository;
    private final UUID storeId;
    private final LogVariants variants;
    private final FileCopier copier;

    /** The copied segments that tables point into, by number; they may also be parts of the log. */
    private final Map<Long, Sealed> sealed = new HashMap<>();

    /** The last segment copied, with its running checksum, so that copying can resume there. */
    private @Nullable Taken last;

    private long newBytes;

    private record Taken(SegmentHeader header, StoredFile file, CRC32C checksum) {}

    private record Sealed(StoredFile file, long lastMillis) {}

    LogIntake(Directory repository, UUID storeId, RepositoryListing contents, FileCopier copier) {
        this.repository = repository;
        this.storeId = storeId;
        this.copier = copier;
        this.variants = new LogVariants(repository, contents);
    }

    /**
     * Copies the used part of a segment whose records have been verified. On return the data is
     * durable, but the directory entry may not be.
     */
    StoredPart take(LogPart part) throws IOException {
        StoredFile taken =
                part.usedBytes() == SegmentHeader.BYTES
                        ? takeHeader(part.header())
                        : take(part.file(), part.header(), part.usedBytes());
        return describe(part, taken, part.lastMillis());
    }

    /**
     * Copies a sealed segment whose extent is known only from its successor's header. Its records
     * are verified first, which also yields the time of the last one.
     *
     * @throws LogKVException.Corruption if it is corrupt, in which case nothing is written
     */
    StoredPart takeUnread(LogPart part) throws IOException {
        Sealed taken = sealed.get(part.header().number());
        if (taken != null && taken.file().bytes() == part.usedBytes()) {
            return describe(part, taken.file(), taken.lastMillis());
        }
        try (Arena arena = repository.newArena()) {
            long bytes = Math.min(part.usedBytes(), part.file().size());
            RecordScanner records =
                    new RecordScanner(part.file().map(bytes, false, arena), part.header(), bytes);
            records.readTo(part.usedBytes(), part.file().name());
            return describe(part, take(part).file(), records.timeMillis());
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

    private StoredFile take(StoreFile segment, SegmentHeader header, long bytes)
            throws IOException {
        Taken present = last;
        last = null;
        if (present != null && present.header().equals(header) && present.file().bytes() <= bytes) {
            long from = present.file().bytes();
            return grow(segment, header, present.file(), from, bytes, present.checksum());
        }
        for (StoredFile candidate : variants.of(header.number())) {
            long common = Math.min(candidate.bytes(), bytes);
            CRC32C checksum = new CRC32C();
            if (isShared(segment, candidate, common, checksum)) {
                return grow(segment, header, candidate, common, bytes, checksum);
            }
            if (common == candidate.bytes()
                    && copier.matches(segment, candidate)
                    && isCorruptCopy(candidate, header)) {
                newBytes += common;
                return grow(segment, header, candidate, 0, bytes, new CRC32C());
            }
        }
        return grow(segment, header, variants.add(header.number()), 0, bytes, new CRC32C());
    }

    /** Copies an empty segment, whose header may not be on disk yet. */
    private StoredFile takeHeader(SegmentHeader header) throws IOException {
        byte[] bytes = header.toBytes();
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length);
        copier.skip(bytes.length);
        String name = null;
        for (StoredFile candidate : variants.of(header.number())) {
            if (Arrays.equals(bytes, headerOf(candidate))
                    || (candidate.bytes() == bytes.length && isCorruptCopy(candidate, header))) {
                name = candidate.name();
                break;
            }
        }
        StoredFile taken =
                learned(
                        name == null ? variants.add(header.number()).name() : name,
                        bytes.length,
                        checksum);
        try (StoreFile file = openOrCreate(taken.name())) {
            if (!Arrays.equals(bytes, headerOf(taken))) {
                file.write(0, MemorySegment.ofArray(bytes));
                newBytes += bytes.length;
            }
            file.fsync(); // even if an interrupted backup wrote it
        }
        return taken;
    }

    /**
     * Copies a whole segment that tables point into.
     *
     * @throws LogKVException.Corruption if it is corrupt, in which case it is not added
     */
    StoredFile takeSealed(StoreFile segment, long number) throws IOException {
        try (Arena arena = repository.newArena()) {
            MemorySegment bytes = segment.map(segment.size(), false, arena);
            ValueSegment values = ValueSegment.of(number, bytes, arena, null);
            values.check(storeId, segment.size());
            LogKVException.Corruption problem = values.inspect();
            if (problem != null) {
                throw problem;
            }
            SegmentHeader header = SegmentHeader.read(bytes, segment.name(), number);
            RecordScanner records = end(bytes, header);
            StoredFile taken = take(segment, header, records.end());
            sealed.put(number, new Sealed(taken, records.timeMillis()));
            return taken;
        }
    }

    private static RecordScanner end(MemorySegment bytes, SegmentHeader header) throws IOException {
        RecordScanner records = new RecordScanner(bytes, header, bytes.byteSize());
        while (records.next()) {
            // next() verifies each record
        }
        return records;
    }

    /** Returns whether a stored file is intact and starts with the first bytes of a segment. */
    private boolean isShared(StoreFile segment, StoredFile stored, long bytes, CRC32C checksum)
            throws IOException {
        try (StoreFile file = repository.openIfPresent(stored.name())) {
            return file != null
                    && copier.compare(segment, bytes, file, checksum)
                    && (bytes == stored.bytes() || copier.matches(file, stored));
        }
    }

    /**
     * Returns whether a file is a corrupt or missing copy of the segment with the given header. The
     * recorded checksum cannot identify the header: a header ends with its own CRC, so all headers
     * have the same CRC overall.
     */
    private boolean isCorruptCopy(StoredFile stored, SegmentHeader header) throws IOException {
        byte[] found = headerOf(stored);
        boolean hadHeader =
                Envelope.isIntact(MemorySegment.ofArray(found))
                        ? Arrays.equals(found, header.toBytes())
                        : variants.mayBeginWith(stored.name(), header);
        return hadHeader && !isIntact(stored);
    }

    private boolean isIntact(StoredFile stored) throws IOException {
        try (StoreFile file = repository.openIfPresent(stored.name())) {
            return file != null && copier.matches(file, stored);
        }
    }

    /** Returns the header bytes of a file, with zeros for any that are missing. */
    private byte[] headerOf(StoredFile stored) throws IOException {
        byte[] bytes = new byte[SegmentHeader.BYTES];
        try (StoreFile file = repository.openIfPresent(stored.name())) {
            if (file != null) {
                file.read(0, MemorySegment.ofArray(bytes));
            }
        }
        return bytes;
    }

    private StoreFile openOrCreate(String name) throws IOException {
        StoreFile file = repository.openIfPresent(name);
        return file != null ? file : repository.create(name);
    }

    /**
     * Copies the bytes of a segment that a file lacks. Corrupt bytes in the copied range are
     * rewritten; otherwise all later backups would be corrupt too.
     *
     * @param from the offset up to which this instance has verified or written the file, and which
     *     {@code checksum} covers
     */
    private StoredFile grow(
            StoreFile segment,
            SegmentHeader header,
            StoredFile stored,
            long from,
            long bytes,
            CRC32C checksum)
            throws IOException {
        try (StoreFile file = openOrCreate(stored.name())) {
            copier.copy(segment, from, bytes, file, checksum);
            file.fsync();
        }
        newBytes += Math.max(0, bytes - stored.bytes());
        StoredFile taken = learned(stored.name(), bytes, checksum);
        last = new Taken(header, taken, checksum);
        return taken;
    }

    private StoredFile learned(String name, long bytes, CRC32C checksum) {
        StoredFile taken = new StoredFile(name, bytes, (int) checksum.getValue());
        variants.learn(taken);
        return taken;
    }

    /** Returns the number of bytes added to the repository or rewritten. */
    long newBytes() {
        return newBytes;
    }
}
