package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * A file wrapper that fails writes and fsyncs once the directory's lock is lost; see {@link
 * DirectoryLock#check}. Writes through a mapping and {@link #clear} are not checked, but the next
 * fsync fails.
 */
record GuardedFile(StoreFile file, DiskDirectory directory) implements ForwardingFile {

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
    public void fsync() throws IOException {
        file.fsync();
        directory.checkHeld();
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
}
