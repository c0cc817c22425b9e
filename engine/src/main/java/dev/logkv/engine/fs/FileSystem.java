package dev.logkv.engine.fs;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The only door to files. {@link DiskFileSystem} is the real one; the test kit has one that
 * remembers every operation and can crash between any two of them.
 */
public interface FileSystem {

    /**
     * Opens a directory, and creates it with its parents, readable by its owner only, when it does
     * not exist. A directory that was created is durable when this returns.
     */
    Directory openDirectory(Path path) throws IOException;

    /**
     * As above. What root creates belongs to whom another directory belongs, and otherwise to whom
     * the directory around it does: a store that root makes is one that its owner can open.
     *
     * @param like the other directory, or null for none
     */
    default Directory openDirectory(Path path, @Nullable Directory like) throws IOException {
        return openDirectory(path);
    }

    /**
     * Opens a directory that exists, to look at its files only. The right to read is enough, and
     * the medium may be read-only.
     *
     * @throws java.nio.file.NoSuchFileException if there is none
     */
    default Directory openDirectoryForReading(Path path) throws IOException {
        if (!isDirectory(path)) {
            throw new NoSuchFileException(path.toString());
        }
        return new ReadOnlyDirectory(openDirectory(path));
    }

    /**
     * Renames a directory atomically; there is none of the new name, and both are in one directory.
     * Durable when this returns. Who has it open, goes on under the new name.
     */
    void renameDirectory(Path from, Path to) throws IOException;

    /** Deletes a directory that has no files but that of a lock; does nothing if there is none. */
    void deleteDirectory(Path path) throws IOException;

    /**
     * Returns what a path leads to, whatever links are on it, or would lead to if that were there.
     * Creates nothing.
     */
    Path realPath(Path path) throws IOException;

    /** Returns whether there is a directory; creates nothing. */
    boolean isDirectory(Path path) throws IOException;

    /** Returns the name of this machine; empty for a file system that is not on a disk. */
    default String host() {
        return "";
    }

    /** Returns the inode number of an existing directory, or 0 where there are none. */
    default long directoryNumber(Path path) throws IOException {
        return 0;
    }

    /** Returns whether a directory can be renamed while it is locked; not so on Windows. */
    default boolean renamesLockedDirectory(Path path) {
        return true;
    }
}
