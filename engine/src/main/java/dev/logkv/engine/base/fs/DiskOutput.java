package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/**
 * An {@link UninterruptibleOutput} backed by a {@link RandomAccessFile}.
 *
 * <p>A synced output has {@code O_DSYNC}, so that one call writes bytes and makes them durable.
 * Like a {@link GuardedFile}, it fails writes once the directory's lock is lost. An unsynced output
 * skips that check, as a write through a mapping does; the next fsync fails instead.
 */
final class DiskOutput implements UninterruptibleOutput {

    private final DiskDirectory directory;
    private final Path path;
    private final boolean isSynced;
    private final RandomAccessFile file;

    /**
     * Opens a file for writing.
     *
     * @param path an existing file
     */
    DiskOutput(DiskDirectory directory, Path path, boolean isSynced) throws IOException {
        this.directory = directory;
        this.path = path;
        this.isSynced = isSynced;
        this.file = new RandomAccessFile(path.toFile(), isSynced ? "rwd" : "rw");
    }

    @Override
    public void write(long offset, byte[] bytes, int from, int count) throws IOException {
        if (isSynced) {
            directory.checkHeldLately();
        }
        try {
            file.seek(offset);
            file.write(bytes, from, count);
        } catch (IOException e) {
            throw FileFailure.explained(path, e);
        }
        if (isSynced) {
            directory.checkHeld();
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
