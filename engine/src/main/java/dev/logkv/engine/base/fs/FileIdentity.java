package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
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

    /**
     * The offset of the byte that {@link #locksOverlap} locks. It is beyond the end of any file,
     * because a lock on Windows blocks writes to its range.
     */
    private static final long PROBED_BYTE = Long.MAX_VALUE - 1;

    /**
     * Returns the identity of the file at a path. Must be called before the file is opened, so that
     * a replacement between the two steps is detected.
     */
    static FileIdentity of(Path path) throws IOException {
        return new FileIdentity(
                path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
    }

    /**
     * Like {@link #of}, but refuses an entry that is not a file or a link to one. Opening a named
     * pipe would block, and a dangling link would pass for a deleted file.
     */
    static FileIdentity ofFile(Path path) throws IOException {
        BasicFileAttributes entry =
                Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (entry.isSymbolicLink()) {
            try {
                entry = Files.readAttributes(path, BasicFileAttributes.class);
            } catch (NoSuchFileException e) {
                throw new IOException(
                        path + " is a link whose target does not exist; restore the target", e);
            }
        }
        if (!isFile(path, entry)) {
            throw new IOException(
                    path + " has the name of a LogKV file, but is not a file; restore or move it");
        }
        return new FileIdentity(path, entry.fileKey());
    }

    /**
     * Returns whether an entry can be read as a file. On Windows that includes reparse points, such
     * as deduplicated files and cloud placeholders, which the JDK reports as "other".
     */
    static boolean isFile(Path path, BasicFileAttributes entry) {
        return entry.isRegularFile()
                || (entry.isOther() && !entry.isDirectory() && !DiskFileSystem.isPosix(path));
    }

    /** Returns whether the path refers to the file of a channel that was opened through it. */
    boolean isCurrent(FileChannel channel) throws IOException {
        try {
            return key == null
                    ? SharingViolations.open(path, false, () -> locksOverlap(channel))
                    : key.equals(of(path).key);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Returns whether the channel and the path refer to the same file, by locking the same byte
     * through both. The JVM refuses the second lock exactly if the file is the same. Comparing
     * creation times would not work: NTFS passes them on to the next file of the same name.
     */
    private boolean locksOverlap(FileChannel channel) throws IOException {
        synchronized (RangeLocks.JVM_MONITOR) {
            try (FileChannel named = FileChannel.open(path, StandardOpenOption.READ);
                    FileLock ignored = channel.tryLock(PROBED_BYTE, 1, true);
                    FileLock _ = named.tryLock(PROBED_BYTE, 1, true)) {
                return false;
            } catch (OverlappingFileLockException e) {
                return true;
            }
        }
    }
}
