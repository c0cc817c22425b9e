package dev.logkv.engine.base.fs;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A directory that behaves like a disk of the size of its {@link Quota}. Mappings and synced
 * outputs need no accounting, because they only change what was allocated before.
 */
public record QuotaDirectory(Directory directory, Quota quota) implements ForwardingDirectory {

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
    public @Nullable UninterruptibleOutput openOutput(String name, boolean isSynced)
            throws IOException {
        return directory.openOutput(name, isSynced);
    }

    @Override
    public void sync() throws IOException {
        directory.sync();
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
    public @Nullable Exclusion exclude() throws IOException {
        return directory.exclude();
    }
}
