package dev.logkv.server.spi;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.locks.LockSupport;

/**
 * Renames and deletes the files that a server or a node keeps beside its stores. Windows refuses
 * that while another program, such as a virus scanner, has a file open, so there a call is repeated
 * for ten seconds, as the engine's calls are.
 */
public final class FileRetry {
    private static final int ATTEMPTS_MAX = 500;
    private static final long PAUSE_NANOS = 20_000_000;

    /** A change of a file. */
    interface Change {
        void run() throws IOException;
    }

    private FileRetry() {}

    /** Renames a file or a directory atomically, replacing any file with the new name. */
    public static void move(Path from, Path to) throws IOException {
        run(
                attempts(from),
                PAUSE_NANOS,
                () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Deletes a file or an empty directory, if it exists. */
    public static void delete(Path path) throws IOException {
        run(attempts(path), PAUSE_NANOS, () -> Files.deleteIfExists(path));
    }

    private static int attempts(Path path) {
        boolean isPosix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
        return isPosix ? 1 : ATTEMPTS_MAX;
    }

    static void run(int attempts, long pauseNanos, Change change) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                change.run();
                return;
            } catch (FileSystemException e) {
                // The JDK has no subclass for a sharing violation.
                boolean mayPass =
                        e.getClass() == FileSystemException.class
                                || e instanceof AccessDeniedException;
                if (!mayPass || attempt == attempts) {
                    throw e;
                }
            }
            LockSupport.parkNanos(pauseNanos);
        }
    }
}
