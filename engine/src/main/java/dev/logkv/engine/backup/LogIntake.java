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
 * Takes segments of the log into a repository. Each is one file there, which grows with the
 * segment. What is in it after the last byte that a backup has counts for nothing. A segment whose
 * beginning is not what the repository has, because the store went another way after a restore,
 * gets a file of its own. Shared bytes are compared in full, and corrupt ones are rewritten. Engine
 * threads only.
 */
final class LogIntake {

    private final Directory repository;
    private final UUID storeId;
    private final LogVariants variants;
    private final FileCopier copier;

    /** Segments with values that were taken, by number; they may be parts of the log too. */
    private final Map<Long, Sealed> sealed = new HashMap<>();

    /** The last segment that was taken, with the checksum of what was, to go on from there. */
    private @Nullable Taken last;

    private long newBytes;

    private record Taken(SegmentHeader header, StoredFile file, CRC32C checksum) {}

    private record Sealed(StoredFile file, long lastMillis) {}

    LogIntake(Directory repository, UUID storeId, Contents contents, FileCopier copier) {
        this.repository = repository;
        this.storeId = storeId;
        this.copier = copier;
        this.variants = new LogVariants(repository, contents);
    }

    /**
     * Takes a segment whose records were read, up to where it counts. This is durable when the
     * method returns, but for the name of the file.
     */
    StoredPart take(LogPart part) throws IOException {
        StoredFile taken =
                part.usedBytes() == SegmentHeader.BYTES
                        ? takeHeader(part.header())
                        : take(part.file(), part.header(), part.usedBytes());
        return describe(part, taken, part.lastMillis());
    }

    /**
     * Takes a sealed segment that is known from the header of its successor only. Its records are
     * read first, which also gives the time of the last one.
     *
     * @throws LogKVException.Corruption if it is corrupt; nothing is written then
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

    /** Takes a segment without records, whose header may be on no device yet. */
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
            file.force(); // also if it comes from an interrupted backup
        }
        return taken;
    }

    /**
     * Takes a whole segment that tables point into.
     *
     * @throws LogKVException.Corruption if it is damaged; it is not in the repository then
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
            // each is checked completely
        }
        return records;
    }

    /** Returns whether a stored file is intact, and begins with the first bytes of a segment. */
    private boolean isShared(StoreFile segment, StoredFile stored, long bytes, CRC32C checksum)
            throws IOException {
        try (StoreFile file = repository.openIfPresent(stored.name())) {
            return file != null
                    && copier.compare(segment, bytes, file, checksum)
                    && (bytes == stored.bytes() || copier.matches(file, stored));
        }
    }

    /**
     * Returns whether a file is corrupt or missing, and had a given header. Its checksum does not
     * tell that: a header ends with its own, and all such bytes have the same one.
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

    /** Returns the first bytes of a file, with zeros for what is missing. */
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
     * Adds to a file what it lacks of a segment. Damage to what it has is mended, or all backups
     * from now on would be damaged as well.
     *
     * @param from up to where the file was read or written by this, with that checksum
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
            file.force();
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

    /** Returns how many bytes no backup had before. */
    long newBytes() {
        return newBytes;
    }
}
