package dev.logkv.engine.base.fs;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Deletes files that readers are using, under Windows' rules: a mapped file can be renamed but not
 * deleted, and the name of a deleted file may stay until its last handle is closed. Thread-safe.
 */
final class BusyFiles {

    /** Suffix of a file whose deletion is pending. On disk: never change. */
    static final String SUFFIX = ".logkv-deleted";

    private static final long SWEEP_INTERVAL_NANOS = 1_000_000_000;

    /**
     * The files whose deletion is pending. The set is global, because a file can stay mapped after
     * its directory was closed or deleted.
     */
    private static final Set<Path> PENDING = ConcurrentHashMap.newKeySet();

    private static volatile long sweptNanos = System.nanoTime();

    private BusyFiles() {}

    /** Deletes a file, and waits for any program whose handle forbids that. */
    static void delete(Path file) throws IOException {
        boolean _ =
                SharingViolations.change(
                        file,
                        () -> {
                            deleteNow(file);
                            return true;
                        });
    }

    /**
     * Deletes a file without waiting. On Windows, renames the file first, so that its name is free
     * at once, and leaves a file that is in use to a later {@link #sweep}.
     */
    static void deleteNow(Path file) throws IOException {
        if (DiskFileSystem.isPosix(file)) {
            Files.delete(file);
            return;
        }
        sweepIfDue();
        Path renamed;
        try {
            renamed = renameBeside(file, file);
        } catch (FileSystemException e) {
            Files.delete(file); // unlike a rename, this needs no disk space
            return;
        }
        if (!tryDelete(renamed)) {
            PENDING.add(renamed);
        }
    }

    private static Path renameBeside(Path file, Path sibling) throws IOException {
        return Files.move(file, sibling.resolveSibling(Entropy.uuid() + SUFFIX), ATOMIC_MOVE);
    }

    private static boolean tryDelete(Path file) {
        try {
            Files.deleteIfExists(file);
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /**
     * Prepares a directory for its deletion: retries its pending file deletions, and moves the
     * files that are still in use to the parent directory, if Windows allows that.
     */
    static synchronized void moveToParent(Path directory) throws IOException {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : left) {
                try {
                    if (!tryDelete(file)) {
                        PENDING.add(renameBeside(file, directory));
                    }
                } catch (FileSystemException inUse) {
                    // The file stays, and so does the directory.
                }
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
            if (tryDelete(file)) {
                PENDING.remove(file);
            }
        }
    }
}
