package dev.logkv.engine.fs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a path still refers to the file that was opened through it.
 *
 * @param key null where the file system has no file keys, as on Windows
 */
record FileIdentity(Path path, @Nullable Object key) {

    /** Beyond the end of any file, because a lock on Windows blocks writes to its range. */
    private static final long PROBED_BYTE = Long.MAX_VALUE - 1;

    /**
     * Call this before opening the file: one that is replaced in between then counts as replaced.
     */
    static FileIdentity of(Path path) throws IOException {
        return new FileIdentity(
                path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
    }

    /** Returns whether the path refers to the file of a channel that was opened through it. */
    boolean isCurrent(FileChannel channel) throws IOException {
        try {
            return key == null ? locksOverlap(channel) : key.equals(of(path).key);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * The JVM refuses overlapping locks on one file, which it identifies exactly on every system.
     * Creation times would not do: NTFS passes them on to the next file of the same name.
     */
    private boolean locksOverlap(FileChannel channel) throws IOException {
        synchronized (RangeLocks.JVM_MONITOR) {
            try (FileChannel named = FileChannel.open(path, StandardOpenOption.READ);
                    FileLock ignored = channel.tryLock(PROBED_BYTE, 1, true);
                    FileLock unused = named.tryLock(PROBED_BYTE, 1, true)) {
                return false;
            } catch (OverlappingFileLockException e) {
                return true;
            }
        }
    }
}
