package dev.logkv.kafka.streams;

import dev.logkv.LogKV;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state directory that Kafka Streams assigns to a task. It contains no data, only a small file
 * for each state store with the name of its bucket.
 *
 * <p>Kafka Streams discards a task's state by deleting this directory: when the task has moved away
 * permanently, when its state cannot be trusted, or on {@code cleanUp}. A bucket that no file
 * references is then garbage.
 *
 * @param path the directory
 */
record TaskDirectory(Path path) {

    /**
     * The subdirectory for the files with the bucket names. It keeps them from colliding with the
     * files of other kinds of state stores.
     */
    private static final String FILES = "logkv-stores";

    /** The names of task and global store directories. The shared store is their sibling. */
    private static final Pattern OF_KAFKA_STREAMS = Pattern.compile("\\d+_\\d+|global");

    TaskDirectory {
        path = path.toAbsolutePath().normalize();
    }

    /**
     * Returns the state directory of the whole instance. That is normally this directory's parent.
     * If this directory is not named like a task directory, as in a unit test of one store, it is
     * returned itself.
     */
    Path instance() {
        Path parent = path.getParent();
        return parent != null && OF_KAFKA_STREAMS.matcher(path.getFileName().toString()).matches()
                ? parent
                : path;
    }

    /** Returns the bucket of a state store, or null if it has none yet. */
    @Nullable String bucketOf(String store) {
        try {
            String bucket = Files.readString(file(store), StandardCharsets.UTF_8);
            return bucket.isEmpty() ? null : bucket; // a power loss can leave the file empty
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns a new random bucket name, so that the data of a deleted task directory cannot
     * reappear.
     */
    String newBucket(String store) {
        return bucketPrefix(store)
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Returns the common prefix of a state store's bucket names. */
    String bucketPrefix(String store) {
        return path.getFileName() + "/" + store.substring(0, Math.min(store.length(), 200)) + "/";
    }

    /** Atomically points a state store at a bucket. */
    void assign(String store, String bucket) {
        Path file = file(store);
        // The tilde is invalid in store names, so this cannot be another store's file.
        Path draft = file.resolveSibling(store + "~new");
        try {
            Files.createDirectories(file.getParent());
            Files.write(
                    draft,
                    bucket.getBytes(StandardCharsets.UTF_8),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.SYNC);
            Files.move(
                    draft,
                    file,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes the last {@link #assign} durable. */
    void sync() {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return; // Windows cannot open a directory
        }
        try (FileChannel directory = FileChannel.open(path.resolve(FILES))) {
            directory.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(String store) {
        return path.resolve(FILES).resolve(store);
    }

    /**
     * Returns the buckets of all state stores of an instance.
     *
     * @throws IOException if a file cannot be read, since its bucket must not be treated as garbage
     */
    static Set<String> bucketsOf(Path instance) throws IOException {
        Set<String> buckets = new HashSet<>();
        for (Path file : children(instance.resolve(FILES))) {
            addBucket(file, buckets);
        }
        for (Path task : children(instance)) {
            if (!LogKV.isSystemFile(task.getFileName().toString())) {
                for (Path file : children(task.resolve(FILES))) {
                    addBucket(file, buckets);
                }
            }
        }
        return buckets;
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Adds the bucket name in a file to the set. Operating system files such as {@code .DS_Store}
     * are read too, because a state store could have such a name, so invalid UTF-8 is tolerated.
     */
    private static void addBucket(Path file, Set<String> buckets) throws IOException {
        try {
            if (!Files.isDirectory(file)) {
                buckets.add(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
            }
        } catch (NoSuchFileException e) {
            // concurrently deleted, or a temporary file that was renamed
        }
    }
}
