package dev.logkv.engine.base.fs;

import dev.logkv.LogKVException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** A read-only file of a {@link SalvageDirectory}, whose unreadable pages read as zeros. */
record SalvageFile(StoreFile file, boolean isSearched, SalvageDirectory.Listener listener)
        implements ForwardingFile {

    /** The unit in which unreadable data is replaced with zeros. */
    private static final int PAGE_BYTES = 4 << 10;

    private static final MemorySegment ZEROS = MemorySegment.ofArray(new byte[PAGE_BYTES]);

    private IllegalStateException refusal() {
        return new IllegalStateException(name() + " was opened for reading only");
    }

    @Override
    public long read(long offset, MemorySegment target) throws IOException {
        try {
            return file.read(offset, target);
        } catch (IOException e) {
            return readPages(offset, target);
        }
    }

    private long readPages(long offset, MemorySegment target) throws IOException {
        long bytes = Math.clamp(file.size() - offset, 0, target.byteSize());
        for (long done = 0; done < bytes; ) {
            long at = offset + done;
            long end = Math.min(bytes, done + PAGE_BYTES - at % PAGE_BYTES);
            MemorySegment page = target.asSlice(done, end - done);
            try {
                file.read(at, page);
            } catch (IOException e) {
                MemorySegment.copy(ZEROS, 0, page, 0, page.byteSize());
                listener.unreadable(name(), at, e);
            }
            done = end;
        }
        return bytes;
    }

    @Override
    public MemorySegment map(long bytes, boolean writable, Arena arena) throws IOException {
        if (writable) {
            throw refusal();
        }
        if (!isSearched || isReadable(bytes)) {
            try {
                return file.map(bytes, false, arena);
            } catch (FileFailure.Unmappable e) {
                // Throw an unchecked exception. A repair would take an IOException to mean that
                // this intact file is unreadable, and give it up.
                throw new LogKVException.Io(String.valueOf(e.getMessage()), e);
            }
        }
        MemorySegment copy = arena.allocate(bytes, PAGE_BYTES);
        readPages(0, copy);
        return copy;
    }

    private boolean isReadable(long bytes) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(Math.min(bytes, CALL_BYTES));
            for (long at = 0; at < bytes; at += CALL_BYTES) {
                file.read(at, buffer.asSlice(0, Math.min(bytes - at, CALL_BYTES)));
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void allocate(long from, long to) {
        throw refusal();
    }

    @Override
    public void clear(long from, long to) {
        throw refusal();
    }

    @Override
    public void unload(MemorySegment mapping) {} // it may be a copy

    @Override
    public void extend(long bytes) {
        throw refusal();
    }

    @Override
    public void write(long offset, MemorySegment bytes) {
        throw refusal();
    }

    @Override
    public void fsync() {
        throw refusal();
    }

    @Override
    public void fsync(MemorySegment stored) {
        throw refusal();
    }

    @Override
    public void fsyncFirst(MemorySegment mapping, long bytes) {
        throw refusal();
    }
}
