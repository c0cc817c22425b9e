package dev.logkv.cli.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A temporary file or directory tree that is deleted on close, or by a shutdown hook if the process
 * is terminated first.
 */
public final class TemporaryPath implements AutoCloseable {

    private final Path path;
    private final Thread hook = new Thread(this::delete, "delete what is temporary");

    private volatile Runnable release = () -> {};

    private TemporaryPath(Path path) {
        this.path = path;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Creates a directory whose name begins with a prefix. */
    public static TemporaryPath directory(String prefix) throws IOException {
        return new TemporaryPath(Files.createTempDirectory(prefix));
    }

    /** Creates an empty sibling of a file, named after it with a suffix and a random number. */
    public static TemporaryPath beside(Path other, String suffix) throws IOException {
        String random = Long.toHexString(ThreadLocalRandom.current().nextLong());
        var file = new TemporaryPath(other.resolveSibling(other.getFileName() + suffix + random));
        try {
            Files.createFile(file.path); // only after the hook is registered
        } catch (IOException e) {
            file.removeHook();
            throw e;
        }
        return file;
    }

    public Path path() {
        return path;
    }

    /** Sets an action that stops what writes to the path. It may run twice, on any thread. */
    public void beforeDeleting(Runnable action) {
        release = action;
    }

    @Override
    public void close() {
        delete();
        removeHook();
    }

    private void removeHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }

    private synchronized void delete() {
        release.run();
        if (!Files.exists(path)) {
            return;
        }
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
