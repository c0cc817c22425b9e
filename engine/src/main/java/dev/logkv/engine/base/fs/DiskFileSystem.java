package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The operating system's file system, accessed through {@link FileChannel}. */
public final class DiskFileSystem implements FileSystem {

    private final Mounts mounts;

    public DiskFileSystem() {
        this(Mounts.SYSTEM);
    }

    DiskFileSystem(Mounts mounts) {
        this.mounts = mounts;
    }

    /** {@inheritDoc} */
    @Override
    public Directory openDirectory(Path path) throws IOException {
        return openDirectory(path, null);
    }

    /** {@inheritDoc} */
    @Override
    public Directory openDirectory(Path path, @Nullable Directory like) throws IOException {
        return FileFailure.explained(path, () -> openOrCreate(path, like));
    }

    private Directory openOrCreate(Path path, @Nullable Directory like) throws IOException {
        refuseDangling(path.toAbsolutePath());
        Path real = resolve(path.toAbsolutePath());
        createDirectories(real, like == null ? null : Inode.of(like.path()));
        if (!Files.isDirectory(real)) {
            throw new FileSystemException(path.toString(), null, "this is a file, not a directory");
        }
        return new DiskDirectory(real, mounts);
    }

    @Override
    public Directory openDirectoryForReading(Path path) throws IOException {
        return FileFailure.explained(
                path,
                () -> {
                    Path real = RealPaths.of(path);
                    if (!Files.isDirectory(real)) {
                        throw new FileSystemException(
                                path.toString(), null, "this is a file, not a directory");
                    }
                    return DiskDirectory.forReading(real);
                });
    }

    /** Rejects a dangling symbolic link on the path: its target may be an unmounted disk. */
    private static void refuseDangling(Path absolute) throws IOException {
        for (Path path = absolute; path != null && !Files.exists(path); path = path.getParent()) {
            if (Files.isSymbolicLink(path) && !leadsSomewhere(path)) {
                throw new NoSuchFileException(
                        path.toString(),
                        Files.readSymbolicLink(path).toString(),
                        "the target of this link does not exist");
            }
        }
    }

    /** Returns whether a link's target exists. Throws if access is denied or the link is a loop. */
    private static boolean leadsSomewhere(Path link) throws IOException {
        try {
            return RealPaths.of(link).isAbsolute();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    @Override
    public void renameDirectory(Path from, Path to) throws IOException {
        FileFailure.explained(from, () -> SharingViolations.move(from, to));
        DirectoryLock.movedTo(to);
        syncLink(to);
    }

    @Override
    public boolean renamesLockedDirectory(Path path) {
        return isPosix(path);
    }

    @Override
    public void deleteDirectory(Path path) throws IOException {
        if (isDirectory(path)) {
            deleteIfExists(path.resolve(Directory.LOCK_FILE));
            deleteIfExists(path.resolve(DirectoryLock.UNFINISHED));
            deleteIfExists(path.resolve(RangeLocks.NAME));
            for (Path lease : LeaseFile.list(path)) {
                Files.deleteIfExists(lease);
            }
            BusyFiles.moveToParent(path);
            try {
                boolean _ = SharingViolations.change(path, () -> Files.deleteIfExists(path));
            } catch (DirectoryNotEmptyException e) {
                if (!new DiskDirectory(path, mounts).isEmpty()) {
                    throw e;
                }
            }
        }
    }

    private static void deleteIfExists(Path file) throws IOException {
        try {
            BusyFiles.delete(file);
        } catch (NoSuchFileException e) {
            // There is nothing to delete.
        }
    }

    @Override
    public Path realPath(Path path) throws IOException {
        return FileFailure.explained(path, () -> resolve(path.toAbsolutePath()));
    }

    /** Resolves one path element at a time like the OS, since ".." depends on symbolic links. */
    private static Path resolve(Path absolute) throws IOException {
        try {
            return RealPaths.of(absolute);
        } catch (NoSuchFileException e) {
            Path parent = absolute.getParent();
            if (parent == null) {
                return absolute;
            }
            if (Files.isSymbolicLink(absolute)) {
                return resolve(resolve(parent).resolve(Files.readSymbolicLink(absolute)));
            }
            // The OS rejects ".." after a missing directory, but Java users expect it to work.
            Path resolved = resolve(parent).resolve(absolute.getFileName()).normalize();
            return Files.exists(resolved) ? RealPaths.of(resolved) : resolved;
        }
    }

    @Override
    public List<String> subdirectories(Path path) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> entries = Files.list(path)) {
            for (Path entry : entries.toList()) {
                // Files.isDirectory would hide an I/O error by returning false.
                try {
                    String name = String.valueOf(entry.getFileName());
                    if (!SystemFiles.matches(name)
                            && Files.readAttributes(entry, BasicFileAttributes.class)
                                    .isDirectory()) {
                        names.add(name);
                    }
                } catch (NoSuchFileException deleted) {
                    // It was deleted after the listing, or is a dangling link.
                }
            }
        } catch (NoSuchFileException | NotDirectoryException absent) {
            return List.of();
        }
        return names;
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public String host() {
        return Holder.current(null).host();
    }

    @Override
    public long directoryNumber(Path path) throws IOException {
        Inode inode = Inode.ifLeadsTo(path);
        return inode == null ? 0 : inode.number();
    }

    /** Returns a description of the process that has a store open for writing, or null if none. */
    public @Nullable String writerOf(Path store) throws IOException {
        return DirectoryLock.holderOf(store);
    }

    /**
     * Opens a single file in any directory for reading, without a lock.
     *
     * @throws java.nio.file.NoSuchFileException if the file does not exist
     * @throws IOException if it is the lock file of a directory that this process has locked,
     *     because closing it would drop the lock
     */
    public StoreFile openForReading(Path path) throws IOException {
        if (DirectoryLock.isHeld(Inode.ifLeadsTo(path))) {
            throw new IOException(path + " is the lock of a store that this process has open");
        }
        FileFailure.Call<DiskFile> open =
                () ->
                        new DiskFile(
                                FileIdentity.of(path),
                                FileChannel.open(path, StandardOpenOption.READ),
                                false);
        return FileFailure.explained(path, () -> SharingViolations.open(path, false, open));
    }

    /**
     * Creates the missing directories from the top down, making each durable before creating the
     * next. So all ancestors of an existing directory are durable. A crash can leave only the
     * deepest existing directory unsynced, which is why that one is synced again first.
     *
     * @param like supplies the owner of directories that root creates; null for the parent's owner
     */
    private static void createDirectories(Path path, @Nullable Inode like) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        Path existing = path;
        while (existing != null && !Files.exists(existing)) {
            missing.push(existing);
            existing = existing.getParent();
        }
        if (existing != null) {
            syncLink(existing);
        }
        for (Path directory : missing) {
            try {
                Files.createDirectory(directory, ownerOnly(directory, "rwx------"));
                Inode owner = like == null ? Inode.of(directory.resolveSibling("")) : like;
                if (owner != null) {
                    owner.own(directory);
                }
            } catch (FileAlreadyExistsException e) {
                // Another thread or process is creating the same directories.
            }
            sync(directory);
            syncLink(directory);
        }
    }

    /** Makes the entry of a directory in its parent durable. */
    private static void syncLink(Path directory) throws IOException {
        Path synced = keeperOfLink(RealPaths.of(directory), Files::isReadable);
        if (synced != null) {
            sync(synced);
        }
    }

    /**
     * Returns the directory to fsync to make a directory's entry durable, normally its parent.
     *
     * <p>If the parent is on another file system, the directory is a mount point. It was not
     * created here and needs no sync, and the parent may be read-only or reject one. If the parent
     * is writable but not readable, it cannot be opened, so the directory itself is synced. The
     * journals of ext4, XFS and Btrfs make a new or renamed directory durable together with its
     * entry.
     *
     * @param isReadable tests whether this process may open a directory
     * @return null if no sync is needed or possible
     */
    static @Nullable Path keeperOfLink(Path directory, Predicate<Path> isReadable)
            throws IOException {
        Path parent = directory.getParent();
        if (parent == null) {
            return null;
        }
        Inode inode = Inode.of(directory);
        Inode above = Inode.of(parent);
        if (inode != null && above != null && inode.device() != above.device()) {
            return null;
        }
        if (isReadable.test(parent)) {
            return parent;
        }
        return isReadable.test(directory) ? directory : null;
    }

    /** Makes the entries of a directory durable. */
    static void sync(Path directory) throws IOException {
        if (!isPosix(directory)) {
            return; // Windows cannot open a directory; NTFS journals its entries
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Returns owner-only permissions as file attributes, or none on a non-POSIX file system. */
    static FileAttribute<?>[] ownerOnly(Path path, String permissions) {
        return isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
