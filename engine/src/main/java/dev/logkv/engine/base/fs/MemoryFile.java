package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.ClosedChannelException;

/** An open file of a {@link MemoryFileSystem}. */
final class MemoryFile implements StoreFile {

    /** A file's data, which is freed when the file is deleted and its last handle is closed. */
    static final class Content {

        private final DiskFile file;

        /** Reference count: one for the name and one per open handle. Guarded by this. */
        private int holders = 1;

        Content(DiskFile file) {
            this.file = file;
        }

        private synchronized void hold() {
            holders++;
        }

        synchronized void letGo() throws IOException {
            holders--;
            if (holders == 0) {
                file.close();
            }
        }
    }

    private final MemoryDirectory.Content directory;
    private final String name;
    private final Content content;
    private volatile boolean closed;

    MemoryFile(MemoryDirectory.Content directory, String name, Content content) {
        this.directory = directory;
        this.name = name;
        this.content = content;
        content.hold();
    }

    private DiskFile file() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        return content.file;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isCurrent() throws IOException {
        file();
        return directory.has(name, content);
    }

    @Override
    public long size() throws IOException {
        return file().size();
    }

    @Override
    public void allocate(long from, long to) throws IOException {
        file().allocate(from, to);
    }

    @Override
    public void extend(long bytes) throws IOException {
        file().extend(bytes);
    }

    @Override
    public void write(long offset, MemorySegment bytes) throws IOException {
        file().write(offset, bytes);
    }

    @Override
    public long read(long offset, MemorySegment target) throws IOException {
        return file().read(offset, target);
    }

    @Override
    public void fsync() throws IOException {
        file();
    }

    @Override
    public void fsync(MemorySegment stored) throws IOException {
        file();
    }

    @Override
    public boolean fsyncCoversMappings() {
        return true;
    }

    @Override
    public void fsyncFirst(MemorySegment mapping, long bytes) throws IOException {
        file();
    }

    @Override
    public MemorySegment map(long bytes, boolean writable, Arena arena) throws IOException {
        return file().map(bytes, writable, arena);
    }

    @Override
    public void close() throws IOException {
        synchronized (content) {
            if (!closed) {
                closed = true;
                content.letGo();
            }
        }
    }
}
