package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A directory that behaves like a disk of the size of its {@link Quota}. Mappings and synced
 * outputs need no accounting, because they only change what was allocated before.
 */
public record QuotaDirectory(Directory directory, Quota quota) implements Directory {

    /**
     * Wraps a directory in a quota, and counts its existing files. The caller must have locked the
     * directory.
     */
    public static Directory of(Directory directory, long bytesMax) throws IOException {
        var quota = new Quota(bytesMax);
        for (String name : directory.list()) {
            try (StoreFile file = directory.openIfPresent(name)) {
                quota.countExisting(name, file == null ? 0 : file.size());
            }
        }
        return new QuotaDirectory(directory, quota);
    }

    @Override
    public StoreFile create(String name) throws IOException {
        return new QuotaFile(directory.create(name), quota, quota.accountOf(name));
    }

    @Override
    public StoreFile open(String name) throws IOException {
        return new QuotaFile(directory.open(name), quota, quota.accountOf(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        directory.rename(from, to);
        quota.renamed(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        directory.delete(name);
        quota.deleted(name);
    }

    @Override
    public boolean discard(String name) throws IOException {
        boolean isDeleted = directory.discard(name);
        quota.deleted(name);
        return isDeleted;
    }

    @Override
    public long retryDiscards() {
        return directory.retryDiscards();
    }

    @Override
    public long freeBytes() throws IOException {
        return Math.min(directory.freeBytes(), quota.freeBytes());
    }

    @Override
    public long deviceBytes() throws IOException {
        return Math.min(directory.deviceBytes(), quota.bytesMax());
    }

    @Override
    public Path path() {
        return directory.path();
    }

    @Override
    public Arena newArena() {
        return directory.newArena();
    }

    @Override
    public List<String> list() throws IOException {
        return directory.list();
    }

    @Override
    public boolean isEmpty() throws IOException {
        return directory.isEmpty();
    }

    @Override
    public @Nullable UninterruptibleOutput openOutput(String name, boolean isSynced)
            throws IOException {
        return directory.openOutput(name, isSynced);
    }

    @Override
    public boolean link(String name, Directory target) throws IOException {
        return directory.link(name, target);
    }

    @Override
    public int links(String name) throws IOException {
        return directory.links(name);
    }

    @Override
    public @Nullable FileStamp stamp(String name) throws IOException {
        return directory.stamp(name);
    }

    @Override
    public void sync() throws IOException {
        directory.sync();
    }

    @Override
    public boolean load(String name, MemorySegment mapping, long offset, long bytes) {
        return directory.load(name, mapping, offset, bytes);
    }

    @Override
    public boolean isResident(String name, MemorySegment mapping, long offset, long bytes) {
        return directory.isResident(name, mapping, offset, bytes);
    }

    @Override
    public PositionalReader openReader(String name, boolean isDirect) throws IOException {
        return directory.openReader(name, isDirect);
    }

    @Override
    public long memoryBytes() {
        return directory.memoryBytes();
    }

    @Override
    public void lock() throws IOException {
        directory.lock();
    }

    @Override
    public @Nullable Takeover takeover() {
        return directory.takeover();
    }

    @Override
    public void share() throws IOException {
        directory.share();
    }

    @Override
    public @Nullable Exclusion exclude() throws IOException {
        return directory.exclude();
    }

    @Override
    public @Nullable NamedLock tryLock(String name, NamedLock.Mode mode) throws IOException {
        return directory.tryLock(name, mode);
    }

    @Override
    public boolean hasWriter() throws IOException {
        return directory.hasWriter();
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
