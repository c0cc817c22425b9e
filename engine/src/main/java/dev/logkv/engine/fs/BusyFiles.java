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

    /** Files that get replaced, such as holds, are open only for one short read. */
    private static final int REPLACE_ATTEMPTS = 400;

    private static final long RETRY_NANOS = 5_000_000;

    private static final long SWEEP_INTERVAL_NANOS = 1_000_000_000;

    /** The pending deletions of all directories, because a file can outlive its directory. */
    private static final Set<Path> PENDING = ConcurrentHashMap.newKeySet();

    private static volatile long sweptNanos = System.nanoTime();

    private BusyFiles() {}

    /** Deletes a file, or else frees its name and leaves it to a later {@link #sweep}. */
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

    /** Clears the pending files out of a directory that is about to be deleted. */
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
            // They only take space, and the next writer tries again.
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
