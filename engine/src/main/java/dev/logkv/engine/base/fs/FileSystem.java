package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The engine's only access to files. {@link DiskFileSystem} is the real implementation. The test
 * kit has one that records every operation and can simulate a crash between any two.
 */
public interface FileSystem {

    /**
     * Opens a directory. If it does not exist, it is created with its parents, accessible only to
     * its owner, and is durable when this returns.
     */
    Directory openDirectory(Path path) throws IOException;

    /**
     * Like {@link #openDirectory(Path)}, with a choice of owner. Directories that root creates get
     * the owner of {@code like}, or else that of their parent, so that this owner can open the
     * store.
     *
     * @param like the directory whose owner to use, or null
     */
    default Directory openDirectory(Path path, @Nullable Directory like) throws IOException {
        return openDirectory(path);
    }

    /**
     * Opens an existing directory read-only. It needs only read permission and works on read-only
     * media.
     *
     * @throws java.nio.file.NoSuchFileException if the directory does not exist
     */
    default Directory openDirectoryForReading(Path path) throws IOException {
        if (!isDirectory(path)) {
            throw new NoSuchFileException(path.toString());
        }
        return new ReadOnlyDirectory(openDirectory(path));
    }

    /**
     * Renames a directory atomically within its parent. The target must not exist. Durable when
     * this returns. A process that has the directory open then has it under the new name.
     */
    void renameDirectory(Path from, Path to) throws IOException;

    /**
     * Deletes a directory that contains nothing but lock files. Does nothing if it does not exist.
     * A directory with {@link SystemFiles} stays, as does one with deleted files that Windows still
     * shows.
     */
    void deleteDirectory(Path path) throws IOException;

    /**
     * Returns a path with all symbolic links resolved. The path need not exist, and nothing is
     * created.
     */
    Path realPath(Path path) throws IOException;

    /** Returns whether a directory exists; creates nothing. */
    boolean isDirectory(Path path) throws IOException;

    /**
     * Returns the names of the directories in a directory, without {@link SystemFiles}; none if it
     * does not exist, or is not on a disk.
     */
    default List<String> subdirectories(Path path) throws IOException {
        return List.of();
    }

    /** Returns the name of this machine; empty for a file system that is not on a disk. */
    default String host() {
        return "";
    }

    /** Returns the inode number of an existing directory, or 0 if the file system has no inodes. */
    default long directoryNumber(Path path) throws IOException {
        return 0;
    }

    /** Returns whether a directory can be renamed while it is locked; not so on Windows. */
    default boolean renamesLockedDirectory(Path path) {
        return true;
    }
}
