package dev.logkv.engine.backup;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Cleanup;
import dev.logkv.engine.fs.Directory;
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
 * file is fully verified before it gets its final name. An existing file is shared only if it
 * equals the store's file and matches the checksum in its name; a corrupt one is replaced. Engine
 * threads only.
 */
final class FileIntake {

    /** Verifies a file after it was copied. */
    private interface Check {
        void run(MemorySegment bytes) throws IOException;
    }

    private final Directory repository;
    private final UUID storeId;
    private final FileCopier copier;

    /** Maps a file's name in the store to its candidates in the repository. */
    private final Map<String, List<String>> stored = new HashMap<>();

    private long newBytes;

    FileIntake(Directory repository, UUID storeId, RepositoryListing contents, FileCopier copier) {
        for (String name : contents.names()) {
            if (RepositoryFiles.isStored(name)) {
                stored.computeIfAbsent(RepositoryFiles.storeName(name), _ -> new ArrayList<>())
                        .add(name);
            }
        }
        this.repository = repository;
        this.storeId = storeId;
        this.copier = copier;
    }

    /**
     * Copies or shares a table.
     *
     * @throws LogKVException.Corruption if it is corrupt, in which case it is not added
     */
    StoredFile table(StoreFile table, long number) throws IOException {
        return take(
                table, bytes -> Table.of(bytes, table.name(), number, storeId, null).checkSums());
    }

    /** Copies or shares a value segment, like {@link #table}. */
    StoredFile values(StoreFile segment, long id) throws IOException {
        return take(segment, bytes -> checkValues(bytes, segment.name(), id));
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

    private StoredFile take(StoreFile file, Check check) throws IOException {
        long bytes = file.size();
        for (String name : stored.getOrDefault(file.name(), List.of())) {
            if (isSame(file, name, bytes)) {
                return new StoredFile(name, bytes, RepositoryFiles.checksum(name));
            }
        }
        return copy(file, bytes, check);
    }

    private boolean isSame(StoreFile file, String name, long bytes) throws IOException {
        try (StoreFile other = repository.open(name)) {
            CRC32C checksum = new CRC32C();
            return other.size() == bytes
                    && copier.compare(file, bytes, other, checksum)
                    && (int) checksum.getValue() == RepositoryFiles.checksum(name);
        }
    }

    private StoredFile copy(StoreFile file, long bytes, Check check) throws IOException {
        String unfinished = RepositoryFiles.unfinishedName(file.name());
        CRC32C checksum = new CRC32C();
        try (StoreFile copy = repository.create(unfinished)) {
            copier.copy(file, 0, bytes, copy, checksum);
            copy.fsync();
            try (Arena arena = repository.newArena()) {
                check.run(copy.map(bytes, false, arena));
            } catch (InternalError e) {
                throw new IOException("cannot read " + unfinished, e);
            }
        } catch (Throwable failure) {
            Cleanup.after(failure, () -> repository.deleteIfPresent(unfinished));
            throw failure;
        }
        int sum = (int) checksum.getValue();
        String name = freeName(file, bytes, sum);
        repository.rename(unfinished, name);
        newBytes += bytes;
        return new StoredFile(name, bytes, sum);
    }

    /** Returns the first name that is unused or has a corrupt file; checksums can collide. */
    private String freeName(StoreFile file, long bytes, int checksum) throws IOException {
        for (int variant = 1; ; variant++) {
            String name = RepositoryFiles.wholeName(file.name(), bytes, checksum, variant);
            try (StoreFile other = repository.openIfPresent(name)) {
                if (other == null
                        || other.size() != bytes
                        || !copier.matches(other, new StoredFile(name, bytes, checksum))) {
                    return name;
                }
            }
        }
    }

    /** Returns the number of bytes added to the repository. */
    long newBytes() {
        return newBytes;
    }
}
