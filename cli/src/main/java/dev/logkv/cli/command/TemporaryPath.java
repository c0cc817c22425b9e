package dev.logkv.cli.command;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;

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

    /**
     * Creates an empty, private sibling of a file, named after it with a suffix and a random
     * number.
     */
    public static TemporaryPath beside(Path other, String suffix) throws IOException {
        String random = Long.toHexString(ThreadLocalRandom.current().nextLong());
        var file = new TemporaryPath(other.resolveSibling(other.getFileName() + suffix + random));
        try {
            // Create the file after the shutdown hook is registered, so that a signal cannot leave
            // the file behind.
            PrivateFiles.create(file.path);
        } catch (IOException e) {
            file.removeHook();
            throw e;
        }
        return file;
    }

    public Path path() {
        return path;
    }

    /**
     * Sets an action that runs before the deletion, to stop any code that still writes to the path.
     * The action may run twice, on any thread.
     */
    public void beforeDeleting(Runnable action) {
        release = action;
    }

    /**
     * Deletes temporary directories that killed processes have left behind: the siblings of this
     * path that have the same owner, are named {@code prefix} plus a number, and were last modified
     * earlier than {@code before}. Failures are ignored.
     */
    public void deleteAbandoned(String prefix, Instant before) {
        try (var others = Files.newDirectoryStream(path.resolveSibling(""), prefix + "[0-9]*")) {
            UserPrincipal owner = Files.getOwner(path);
            for (Path other : others) {
                if (Files.isDirectory(other, NOFOLLOW_LINKS)
                        && Files.getOwner(other, NOFOLLOW_LINKS).equals(owner)
                        && Files.getLastModifiedTime(other).toInstant().isBefore(before)) {
                    Directories.deleteTree(other);
                }
            }
        } catch (IOException
                | UncheckedIOException
                | DirectoryIteratorException
                | UnsupportedOperationException _) {
            // Ignored: another process may be deleting the same directories, or the file system may
            // not record file owners.
        }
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
        try {
            Directories.deleteTree(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
