package dev.logkv.build.standin;

import static dev.logkv.build.standin.StandInPath.unwrap;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The default file system of a JVM that imitates a {@link StandIn}. Neither system has {@code
 * /proc}. Windows also has these rules:
 *
 * <ul>
 *   <li>There are no file keys and no POSIX attributes.
 *   <li>Symbolic links cannot be created, as without the privilege.
 *   <li>A name cannot contain a control character, or one of {@code <>:"|?*}.
 *   <li>A directory cannot be opened, and so not synced.
 *   <li>A mapped file cannot be deleted, and an open or mapped one cannot be replaced.
 *   <li>A directory that contains such a file cannot be renamed.
 *   <li>A mapped file cannot be truncated.
 *   <li>A file that is open through {@code java.io} can be neither deleted nor renamed.
 *   <li>The name of a deleted file stays, and denies access, until its last channel is closed.
 *   <li>An fsync through a read-only channel silently does nothing.
 *   <li>A test can give an entry a {@link Trait}.
 * </ul>
 *
 * <p>Only this JVM's channels count. Locks, separators and durability remain those of Linux.
 */
public final class StandInProvider extends FileSystemProvider {

    final boolean isWindows = StandIn.current() == StandIn.WINDOWS;

    private final FileSystemProvider real;
    private final StandInFileSystem fileSystem;

    /** The keys of the deleted files that are still open, by absolute path. Guarded by this. */
    private final Map<Path, Object> deleted = new HashMap<>();

    private record Keyless(
            FileTime lastModifiedTime,
            FileTime lastAccessTime,
            FileTime creationTime,
            boolean isRegularFile,
            boolean isDirectory,
            boolean isSymbolicLink,
            boolean isOther,
            long size)
            implements BasicFileAttributes {

        @Override
        public Object fileKey() {
            return null;
        }
    }

    /** Called by the JVM with its built-in provider. */
    public StandInProvider(FileSystemProvider real) {
        this.real = real;
        this.fileSystem = new StandInFileSystem(this, real.getFileSystem(URI.create("file:///")));
    }

    @Override
    public synchronized FileChannel newFileChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        refuseIf(Files.isDirectory(path), path);
        checkSupported(attributes.length == 0);
        boolean writes =
                options.contains(StandardOpenOption.WRITE)
                        || options.contains(StandardOpenOption.APPEND);
        refuseIf(isDeleted(path) || (writes && Trait.READ_ONLY.isOn(path)), path);
        if (Trait.OPENED_EXCLUSIVELY.isOn(path)) {
            throw sharingViolation(path);
        }
        return new StandInChannel(
                real.newFileChannel(unwrap(path), options, attributes), keyOf(path), writes);
    }

    @Override
    public synchronized AsynchronousFileChannel newAsynchronousFileChannel(
            Path path,
            Set<? extends OpenOption> options,
            ExecutorService executor,
            FileAttribute<?>... attributes)
            throws IOException {
        AsynchronousFileChannel channel =
                real.newAsynchronousFileChannel(unwrap(path), options, executor, attributes);
        StandInChannel.addHandle(keyOf(path), channel::isOpen);
        return channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        checkShared(path);
        Object key = keyOf(path);
        refuseIf(StandInChannel.isMapped(key), path);
        if (isWindows && StandInChannel.isOpenOrMapped(key)) {
            deleted.put(unwrap(path).toAbsolutePath(), key);
        } else {
            real.delete(unwrap(path));
        }
    }

    /** Completes the deletions of files that were closed, and returns whether one is pending. */
    private synchronized boolean isDeleted(Path path) throws IOException {
        for (Map.Entry<Path, Object> file : Map.copyOf(deleted).entrySet()) {
            if (!StandInChannel.isOpenOrMapped(file.getValue())) {
                real.deleteIfExists(file.getKey());
                deleted.remove(file.getKey());
            }
        }
        return deleted.containsKey(unwrap(path).toAbsolutePath());
    }

    /** Refuses to delete or rename a file whose deletion is pending, or whose handles forbid it. */
    private void checkShared(Path path) throws IOException {
        refuseIf(isDeleted(path), path);
        if (Trait.OPENED_EXCLUSIVELY.isOn(path) || isOpenThroughJavaIo(path)) {
            throw sharingViolation(path);
        }
    }

    /** Returns whether the process has more descriptors of a file than this provider has opened. */
    private boolean isOpenThroughJavaIo(Path path) throws IOException {
        if (!isWindows || !Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        Object key = keyOf(path);
        long unknown = -StandInChannel.handles(key);
        Path descriptors = real.getPath(URI.create("file:///proc/self/fd"));
        try (DirectoryStream<Path> all = real.newDirectoryStream(descriptors, any -> true)) {
            for (Path descriptor : all) {
                var file = real.readAttributesIfExists(descriptor, BasicFileAttributes.class);
                unknown += file != null && key.equals(file.fileKey()) ? 1 : 0;
            }
        }
        return unknown > 0;
    }

    private static FileSystemException sharingViolation(Path path) {
        return new FileSystemException(
                path.toString(),
                null,
                "The process cannot access the file because it is being used by another process");
    }

    @Override
    public synchronized void move(Path from, Path to, CopyOption... options) throws IOException {
        checkShared(from);
        refuseIf(Files.isDirectory(to) || isInUse(to), to);
        if (isWindows && Files.isDirectory(from)) {
            try (Stream<Path> inside = Files.walk(from)) {
                for (Path file : inside.toList()) {
                    refuseIf(isInUse(file), from);
                }
            }
        }
        real.move(unwrap(from), unwrap(to), options);
    }

    private boolean isInUse(Path path) throws IOException {
        return StandInChannel.isOpenOrMapped(keyOf(path)) || isOpenThroughJavaIo(path);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        checkSupported(attributes.length == 0);
        real.createDirectory(unwrap(path), attributes);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(
            Path path, Class<A> type, LinkOption... options) throws IOException {
        checkSupported(type == BasicFileAttributes.class);
        boolean unused = isDeleted(path);
        A file = real.readAttributes(unwrap(path), type, options);
        if (!isWindows) {
            return file;
        }
        boolean isReparsePoint = Trait.REPARSE_POINT.isOn(path);
        return type.cast(
                new Keyless(
                        file.lastModifiedTime(),
                        file.lastAccessTime(),
                        file.creationTime(),
                        file.isRegularFile() && !isReparsePoint,
                        file.isDirectory(),
                        file.isSymbolicLink(),
                        file.isOther() || isReparsePoint,
                        file.size()));
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
            throws IOException {
        checkSupported(!names.contains(":"));
        return real.readAttributes(unwrap(path), names, options);
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options)
            throws IOException {
        checkSupported(!name.contains(":"));
        real.setAttribute(unwrap(path), name, value, options);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return isWindows && type != BasicFileAttributeView.class
                ? null
                : real.getFileAttributeView(unwrap(path), type, options);
    }

    private void refuseIf(boolean breaksRule, Path path) throws AccessDeniedException {
        if (isWindows && breaksRule) {
            throw new AccessDeniedException(path.toString());
        }
    }

    private void checkSupported(boolean isBasic) {
        if (isWindows && !isBasic) {
            throw new UnsupportedOperationException("Windows has no POSIX attributes");
        }
    }

    Object keyOf(Path path) throws IOException {
        BasicFileAttributes file =
                real.readAttributesIfExists(
                        unwrap(path), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return file == null ? new Object() : file.fileKey();
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(
            Path path, DirectoryStream.Filter<? super Path> filter) throws IOException {
        refuseIf(isDeleted(path) || Trait.UNLISTABLE.isOn(path), path);
        DirectoryStream<Path> entries =
                real.newDirectoryStream(
                        unwrap(path), entry -> filter.accept(fileSystem.wrap(entry)));
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return StreamSupport.stream(entries.spliterator(), false)
                        .map(fileSystem::wrap)
                        .iterator();
            }

            @Override
            public void close() throws IOException {
                entries.close();
            }
        };
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return fileSystem;
    }

    @Override
    public String getScheme() {
        return real.getScheme();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> settings) throws IOException {
        return real.newFileSystem(uri, settings);
    }

    @Override
    public Path getPath(URI uri) {
        return fileSystem.wrap(real.getPath(uri));
    }

    @Override
    public void createLink(Path link, Path target) throws IOException {
        real.createLink(unwrap(link), unwrap(target));
    }

    @Override
    public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes)
            throws IOException {
        refuseIf(true, link);
        real.createSymbolicLink(unwrap(link), unwrap(target), attributes);
    }

    @Override
    public Path readSymbolicLink(Path link) throws IOException {
        return fileSystem.wrap(real.readSymbolicLink(unwrap(link)));
    }

    @Override
    public synchronized void copy(Path from, Path to, CopyOption... options) throws IOException {
        real.copy(unwrap(from), unwrap(to), options);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return real.isSameFile(unwrap(one), unwrap(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return real.isHidden(unwrap(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return real.getFileStore(unwrap(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        boolean writes = List.of(modes).contains(AccessMode.WRITE);
        refuseIf(isDeleted(path) || (writes && Trait.READ_ONLY.isOn(path)), path);
        real.checkAccess(unwrap(path), modes);
    }
}
