package dev.logkv.engine.base.fs;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The file system of in-memory stores, whose files exist only while their directory is open.
 *
 * <p>Each file is an unnamed OS file, so mappings, lengths and out-of-space errors behave as usual,
 * and nothing remains when the process ends. The files are in {@code /dev/shm}, or in the temporary
 * directory if that is missing or small. They are never fsynced, since they could not be found
 * after a crash anyway.
 */
public final class MemoryFileSystem implements FileSystem {

    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /**
     * The minimum free space for using {@code /dev/shm}. Containers often have only 64 MiB there,
     * which is too little even for tests.
     */
    private static final long SHARED_MEMORY_BYTES_MIN = 512L << 20;

    private final Path ground = ground();

    /** Guarded by this. */
    private final Map<Path, MemoryDirectory.Content> directories = new HashMap<>();

    private static Path ground() {
        boolean isFit =
                Files.isWritable(SHARED_MEMORY)
                        && SHARED_MEMORY.toFile().getUsableSpace() >= SHARED_MEMORY_BYTES_MIN;
        return isFit ? SHARED_MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    }

    @Override
    public synchronized Directory openDirectory(Path path) {
        return new MemoryDirectory(
                path,
                ground,
                directories.computeIfAbsent(path, ignored -> new MemoryDirectory.Content()));
    }

    @Override
    public Directory openDirectory(Path path, @Nullable Directory like) {
        throw new UnsupportedOperationException(
                "an in-memory store cannot use another directory: " + path);
    }

    @Override
    public synchronized void renameDirectory(Path from, Path to) throws IOException {
        if (directories.containsKey(to)) {
            throw new FileAlreadyExistsException(to.toString());
        }
        directories.put(to, requireNonNull(directories.remove(from), from::toString));
    }

    @Override
    public synchronized void deleteDirectory(Path path) throws IOException {
        MemoryDirectory.@Nullable Content content = directories.get(path);
        if (content != null) {
            content.checkEmpty(path);
            directories.remove(path);
        }
    }

    @Override
    public Path realPath(Path path) {
        return path.toAbsolutePath().normalize();
    }

    @Override
    public synchronized boolean isDirectory(Path path) {
        return directories.containsKey(path);
    }

    /** See {@link Directory#deviceBytes}. */
    public long deviceBytes() {
        return ground.toFile().getTotalSpace();
    }
}
