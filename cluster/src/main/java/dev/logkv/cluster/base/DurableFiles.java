package dev.logkv.cluster.base;

import dev.logkv.LogKV;
import dev.logkv.server.spi.FileRetry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** File operations that survive a power loss once they have returned. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Replaces a small file atomically, with a checksum after the content. */
    public static void write(Path file, byte[] content) throws IOException {
        replace(
                file,
                ByteBuffer.allocate(content.length + Integer.BYTES)
                        .put(content)
                        .putInt(checksum(content))
                        .array());
    }

    /** Replaces a small file atomically. */
    public static void replace(Path file, byte[] bytes) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.write(next, bytes);
        sync(next);
        move(next, file);
    }

    /** Returns what {@link #write} has written, or null if the file does not exist. */
    public static byte @Nullable [] read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length - Integer.BYTES;
        byte[] content = Arrays.copyOf(bytes, Math.max(length, 0));
        if (length <= 0 || ByteBuffer.wrap(bytes).getInt(length) != checksum(content)) {
            throw new IOException(file + " is corrupt");
        }
        return content;
    }

    /** Creates a directory for its owner alone, unless it exists, and any missing parents. */
    public static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(parent(directory));
            Files.createDirectories(directory);
            makePrivate(directory);
            sync(parent(directory));
        }
    }

    /**
     * Denies other users access to a directory and all below it, if its file system has POSIX
     * permissions.
     */
    public static void makePrivate(Path directory) {
        try {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        } catch (NoSuchFileException | UnsupportedOperationException _) {
            // There is nothing to protect, or no way to.
        } catch (IOException e) {
            System.getLogger(DurableFiles.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot make "
                                    + directory
                                    + " private; run the node as its owner: "
                                    + e);
        }
    }

    /** Renames a file or a directory within its directory. */
    public static void move(Path from, Path to) throws IOException {
        FileRetry.move(from, to);
        sync(parent(to));
    }

    /** Fsyncs a file or a directory. Windows can do that only for files. */
    public static void sync(Path path) throws IOException {
        boolean isDirectory = Files.isDirectory(path);
        if (!isDirectory || !System.getProperty("os.name", "").startsWith("Windows")) {
            try (var channel =
                    FileChannel.open(
                            path,
                            isDirectory ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    }

    /**
     * Returns the sorted names in a directory, without {@linkplain LogKV#isSystemFile the system's
     * files}; none if it does not exist.
     */
    public static List<String> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !LogKV.isSystemFile(name))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /**
     * Deletes a directory tree, if it exists. The directory is renamed first, so a crash cannot
     * leave a partial tree under its name.
     */
    public static void deleteTree(Path directory) throws IOException {
        Path doomed = directory.resolveSibling(directory.getFileName() + ".deleted");
        deleteRecursively(doomed);
        if (Files.exists(directory)) {
            move(directory, doomed);
            deleteRecursively(doomed);
        }
    }

    /** Deletes a file or a directory, if it exists, neither atomically nor durably. */
    public static void deleteRecursively(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                for (Path child : children) {
                    deleteRecursively(child);
                }
            } catch (DirectoryIteratorException e) {
                throw e.getCause();
            }
        }
        FileRetry.delete(path);
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }

    private static int checksum(byte[] content) {
        var crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
