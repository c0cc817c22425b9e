package dev.logkv.build.standin;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.Set;

/**
 * The file system of {@link StandInProvider}. It wraps the real one, hides Linux's special files
 * such as {@code /proc}, and for Windows also hides POSIX attributes.
 */
final class StandInFileSystem extends FileSystem {

    private static final List<String> LINUX_ONLY =
            List.of("/proc", "/sys", "/dev/shm", "/dev/full");

    private final StandInProvider provider;
    private final FileSystem real;

    StandInFileSystem(StandInProvider provider, FileSystem real) {
        this.provider = provider;
        this.real = real;
    }

    Path wrap(Path path) {
        return path == null ? null : new StandInPath(this, StandInPath.unwrap(path));
    }

    @Override
    public Path getPath(String first, String... more) {
        Path path = real.getPath(first, more);
        if (provider.isWindows && path.toString().chars().anyMatch(StandInFileSystem::isReserved)) {
            throw new InvalidPathException(path.toString(), "Illegal char");
        }
        for (String hidden : LINUX_ONLY) {
            if (path.startsWith(hidden)) {
                return wrap(real.getPath("/absent", path.toString()));
            }
        }
        return wrap(path);
    }

    private static boolean isReserved(int character) {
        return character < ' ' || "<>:\"|?*".indexOf(character) >= 0;
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return provider.isWindows ? Set.of("basic") : real.supportedFileAttributeViews();
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(getPath("/"));
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
        return real.getPathMatcher(pattern);
    }

    @Override
    public void close() throws IOException {
        real.close();
    }

    @Override
    public boolean isOpen() {
        return real.isOpen();
    }

    @Override
    public boolean isReadOnly() {
        return real.isReadOnly();
    }

    @Override
    public String getSeparator() {
        return real.getSeparator();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return real.getFileStores();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        return real.getUserPrincipalLookupService();
    }

    @Override
    public WatchService newWatchService() throws IOException {
        return real.newWatchService();
    }
}
