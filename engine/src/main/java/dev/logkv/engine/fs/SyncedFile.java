package dev.logkv.engine.fs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/**
 * A file opened with {@code O_DSYNC} on Linux, so that one call writes bytes and makes them
 * durable. Like a {@link GuardedFile}, it fails writes once the directory's lock is lost.
 */
final class SyncedFile implements SyncedOutput {

    private final DiskDirectory directory;
    private final Path path;
    private final RandomAccessFile file;

    /**
     * @param path an existing file
     */
    SyncedFile(DiskDirectory directory, Path path) throws IOException {
        this.directory = directory;
        this.path = path;
        this.file = new RandomAccessFile(path.toFile(), "rwd");
    }

    @Override
    public void write(long offset, byte[] bytes) throws IOException {
        directory.checkHeldLately();
        try {
            file.seek(offset);
            file.write(bytes);
        } catch (IOException e) {
            throw FileFailure.explained(path, e);
        }
        directory.checkHeld();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
