package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** A file whose growth is charged to a {@link Quota}. */
record QuotaFile(StoreFile file, Quota quota, Quota.Account account) implements StoreFile {

    @Override
    public void allocate(long from, long to) throws IOException {
        quota.charge(account, to);
        file.allocate(from, to);
    }

    @Override
    public void extend(long bytes) throws IOException {
        quota.charge(account, bytes);
        file.extend(bytes);
    }

    @Override
    public void write(long offset, MemorySegment bytes) throws IOException {
        quota.charge(account, offset + bytes.byteSize());
        file.write(offset, bytes);
    }

    @Override
    public String name() {
        return file.name();
    }

    @Override
    public boolean isCurrent() throws IOException {
        return file.isCurrent();
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void clear(long from, long to) throws IOException {
        file.clear(from, to);
    }

    @Override
    public long read(long offset, MemorySegment target) throws IOException {
        return file.read(offset, target);
    }

    @Override
    public void fsync() throws IOException {
        file.fsync();
    }

    @Override
    public boolean fsyncCoversMappings() {
        return file.fsyncCoversMappings();
    }

    @Override
    public void fsync(MemorySegment stored) throws IOException {
        file.fsync(stored);
    }

    @Override
    public void fsyncFirst(MemorySegment mapping, long bytes) throws IOException {
        file.fsyncFirst(mapping, bytes);
    }

    @Override
    public MemorySegment map(long bytes, boolean writable, Arena arena) throws IOException {
        return file.map(bytes, writable, arena);
    }

    @Override
    public void unload(MemorySegment mapping) {
        file.unload(mapping);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
