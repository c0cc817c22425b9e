package dev.logkv.testkit.crash;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.testkit.StoreLocation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A {@link StoreLocation} on a real file system. It cannot simulate a power loss, so every crash is
 * a process crash that preserves the page cache.
 */
public final class DiskLocation implements StoreLocation {

    private static final String STORE = "store";

    private static final Path OPEN_FILES = Path.of("/proc/self/fd");
    private static final Path MAPPINGS = Path.of("/proc/self/maps");

    private final Path root;
    private final FileSystem fs;

    /**
     * @param root the parent of the store's directory; deleted recursively on close
     */
    public DiskLocation(Path root) {
        this(root, new DiskFileSystem());
    }

    /** Creates a location that is reached through a given file system. */
    public DiskLocation(Path root, FileSystem fs) {
        this.root = root.toAbsolutePath();
        this.fs = fs;
    }

    /** Returns the parent of the store's directory. */
    public Path root() {
        return root;
    }

    @Override
    public FileSystem fileSystem() {
        return fs;
    }

    @Override
    public Path path() {
        return root.resolve(STORE);
    }

    @Override
    public void boundary(String label) {}

    @Override
    public StoreLocation afterCrash(boolean powerLoss) {
        DiskLocation left = new DiskLocation(root.resolveSibling(root.getFileName() + "-crashed"));
        copy(path(), left.path());
        return left;
    }

    /**
     * Copies the files of a possibly open store, as a process crash would leave them. Skips the
     * lock file, because closing a second descriptor would release the lock. Also skips files that
     * are renamed during the copy, which are not in use yet.
     */
    public static void copy(Path store, Path copy) {
        try {
            Files.createDirectories(copy);
            for (Path file : list(store)) {
                if (!file.endsWith(Directory.LOCK_FILE)) {
                    copyIfThere(file, copy.resolve(file.getFileName()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copyIfThere(Path file, Path copy) throws IOException {
        try {
            Files.copy(file, copy);
        } catch (NoSuchFileException e) {
            // A temporary file was renamed after the listing.
        }
    }

    /** {@inheritDoc} Checks nothing on systems without {@code /proc}. */
    @Override
    public void assertNothingLeaked() {
        if (!Files.exists(MAPPINGS)) {
            return;
        }
        List<String> open = new ArrayList<>();
        try {
            for (Path file : list(OPEN_FILES)) {
                try {
                    open.add(Files.readSymbolicLink(file).toString());
                } catch (NoSuchFileException e) {
                    // The descriptor was just closed, as the listing's own is.
                }
            }
            open.addAll(Files.readAllLines(MAPPINGS));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        open.removeIf(what -> !what.contains(root + "/"));
        if (!open.isEmpty()) {
            throw new AssertionError("still open: " + open);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Override
    public void close() {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
