package dev.logkv.engine.fs;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Deletes and replaces files that readers are using, under Windows' rules: a mapped file can be
 * renamed but not deleted, and an open one cannot be replaced. Thread-safe.
 */
final class BusyFiles {

    /** Suffix of a file whose deletion is pending. On disk: never change. */
    static final String SUFFIX = ".logkv-deleted";

    /**
     * The maximum number of attempts to replace an open file. A few seconds suffice, because
     * readers open such files only for one short read.
     */
    private static final int REPLACE_ATTEMPTS = 400;

    private static final long RETRY_NANOS = 5_000_000;

    private static final long SWEEP_INTERVAL_NANOS = 1_000_000_000;

    /**
     * The files whose deletion is pending. The set is global, because a file can stay mapped after
     * its directory was closed or deleted.
     */
    private static final Set<Path> PENDING = ConcurrentHashMap.newKeySet();

    private static volatile long sweptNanos = System.nanoTime();

    private BusyFiles() {}

    /**
     * Deletes a file. If the file is in use, renames it instead, so that its name can be reused,
     * and leaves the deletion to a later {@link #sweep}.
     */
    static void delete(Path file) throws IOException {
        sweepIfDue();
        delete(file, file);
    }

    private static void delete(Path file, Path sibling) throws IOException {
        try {
            Files.delete(file);
        } catch (AccessDeniedException e) {
            PENDING.add(
                    Files.move(file, sibling.resolveSibling(Entropy.uuid() + SUFFIX), ATOMIC_MOVE));
        }
    }

    /**
     * Prepares a directory for its deletion: retries its pending file deletions, and moves the
     * files that are still in use to the parent directory.
     */
    static synchronized void moveToParent(Path directory) throws IOException {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : left) {
                delete(file, directory);
            }
        }
    }

    /** Renames a file atomically, waiting for readers to close the one that it replaces. */
    static Path replace(Path from, Path to) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return Files.move(from, to, ATOMIC_MOVE);
            } catch (AccessDeniedException e) {
                if (attempt == REPLACE_ATTEMPTS) {
                    throw new IOException(
                            "cannot replace "
                                    + to
                                    + ": another program has it open, or permission is denied",
                            e);
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Retries deleting the files that an earlier writer could not delete. */
    static void sweepLeftovers(Path directory) {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            left.forEach(PENDING::add);
        } catch (IOException | DirectoryIteratorException e) {
            // Leftover files only waste space, and the next writer tries again.
        }
        sweep();
    }

    static void sweepIfDue() {
        if (System.nanoTime() - sweptNanos >= SWEEP_INTERVAL_NANOS) {
            sweep();
        }
    }

    /** Deletes the pending files that are no longer mapped. */
    static synchronized void sweep() {
        sweptNanos = System.nanoTime();
        for (Path file : Set.copyOf(PENDING)) {
            try {
                Files.deleteIfExists(file);
                PENDING.remove(file);
            } catch (IOException e) {
                // Still mapped.
            }
        }
    }
}
