package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** A file whose growth is charged to a {@link Quota}. */
record QuotaFile(StoreFile file, Quota quota, Quota.Account account) implements ForwardingFile {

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
}
