package dev.logkv.engine.base.fs;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import dev.logkv.engine.base.fs.FileFailure.Call;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Retries the calls that Windows refuses while another program, such as a virus scanner, has a file
 * open. On a POSIX file system each call runs once. Thread-safe.
 */
public final class SharingViolations {

    /** The maximum total wait of one call: ten seconds. */
    static final long WAIT_NANOS_MAX = 10_000_000_000L;

    private static final long PAUSE_NANOS_MIN = 1_000_000;
    private static final long PAUSE_NANOS_MAX = 20_000_000;

    private SharingViolations() {}

    /** Renames a file or a directory atomically, replacing any file with the new name. */
    public static Path move(Path from, Path to) throws IOException {
        return change(from, () -> Files.move(from, to, ATOMIC_MOVE));
    }

    /**
     * Runs a call that renames or deletes a file. Windows reports an open target, or an open file
     * in a renamed directory, as a denial of access.
     */
    static <T extends @Nullable Object> T change(Path file, Call<T> call) throws IOException {
        return retry(file, call, e -> matches(e) || e instanceof AccessDeniedException);
    }

    /**
     * Runs a call that opens a file. It does not wait for a missing file, or for write access to a
     * write-protected medium.
     */
    static <T extends @Nullable Object> T open(Path file, boolean writes, Call<T> call)
            throws IOException {
        return retry(
                file,
                call,
                e -> matches(e) && (writes ? Files.isWritable(file) : Files.exists(file)));
    }

    /**
     * Returns whether a failure on Windows may be a sharing violation. The JDK has no subclass for
     * that error, and its text is localized.
     */
    static boolean matches(FileSystemException failure) {
        return failure.getClass() == FileSystemException.class && !FullDevice.isReasonOf(failure);
    }

    private static <T extends @Nullable Object> T retry(
            Path file, Call<T> call, Predicate<FileSystemException> isTransient)
            throws IOException {
        return DiskFileSystem.isPosix(file)
                ? call.run()
                : retry(call, isTransient, SharingViolations::pause);
    }

    /** Parks even an interrupted thread, which keeps its flag. */
    private static void pause(long nanos) {
        boolean isInterrupted = Thread.interrupted();
        LockSupport.parkNanos(nanos);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Repeats a call while its failure is transient, for at most {@link #WAIT_NANOS_MAX}.
     *
     * @param pause waits for a number of nanoseconds
     */
    static <T extends @Nullable Object> T retry(
            Call<T> call, Predicate<FileSystemException> isTransient, LongConsumer pause)
            throws IOException {
        for (long waited = 0; ; ) {
            try {
                return call.run();
            } catch (FileSystemException e) {
                if (!isTransient.test(e)) {
                    throw e;
                }
                if (waited >= WAIT_NANOS_MAX) {
                    throw new IOException(
                            e.getMessage()
                                    + " (retried for ten seconds). If another program has the file open, exclude the directory from scanners and indexers",
                            e);
                }
            }
            long nanos = Math.clamp(waited, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
            pause.accept(nanos);
            waited += nanos;
        }
    }
}
