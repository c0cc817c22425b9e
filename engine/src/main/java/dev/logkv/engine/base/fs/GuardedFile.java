package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * A file wrapper that fails writes and fsyncs once the directory's lock is lost; see {@link
 * DirectoryLock#check}. Writes through a mapping and {@link #clear} are not checked, but the next
 * fsync fails.
 */
final class GuardedFile implements StoreFile {

    private final StoreFile file;
    private final DiskDirectory directory;

    GuardedFile(StoreFile file, DiskDirectory directory) {
        this.file = file;
        this.directory = directory;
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
    public void allocate(long from, long to) throws IOException {
        directory.checkHeld();
        try {
            file.allocate(from, to);
        } catch (IOException e) {
            throw explained(e);
        }
    }

    @Override
    public void clear(long from, long to) throws IOException {
        file.clear(from, to);
    }

    @Override
    public void extend(long bytes) throws IOException {
        directory.checkHeld();
        try {
            file.extend(bytes);
        } catch (IOException e) {
            throw explained(e);
        }
    }

    @Override
    public void write(long offset, MemorySegment bytes) throws IOException {
        directory.checkHeldLately();
        try {
            file.write(offset, bytes);
        } catch (IOException e) {
            throw explained(e);
        }
    }

    private IOException explained(IOException failure) throws IOException {
        return FileFailure.explained(
                directory.path().resolve(name()), FullDevice.recognized(failure, directory));
    }

    @Override
    public long read(long offset, MemorySegment target) throws IOException {
        return file.read(offset, target);
    }

    @Override
    public void fsync() throws IOException {
        file.fsync();
        directory.checkHeld();
    }

    @Override
    public boolean fsyncCoversMappings() {
        return file.fsyncCoversMappings();
    }

    @Override
    public void fsync(MemorySegment stored) throws IOException {
        file.fsync(stored);
        directory.checkHeld();
    }

    @Override
    public void fsyncFirst(MemorySegment mapping, long bytes) throws IOException {
        file.fsyncFirst(mapping, bytes);
        directory.checkHeld();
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
