package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a full disk or an exhausted quota from other I/O errors. Java does not expose
 * errno, only the OS's message, which may be localized. On Linux the local text is obtained by
 * writing to {@code /dev/full}.
 */
public final class FullDevice {

    /** The English ENOSPC message of Linux and macOS. */
    private static final String ENGLISH = "No space left on device";

    /**
     * English messages for an exceeded quota on Linux and macOS, and for Windows errors 112, 39 and
     * 1295.
     */
    private static final List<String> OTHERS =
            List.of(
                    "Disk quota exceeded",
                    "Disc quota exceeded",
                    "There is not enough space on the disk",
                    "The disk is full",
                    "storage quota was exceeded");

    private static final String MESSAGE = ask();

    private FullDevice() {}

    /** Returns a disk-full error for a write that is rejected in advance because it cannot fit. */
    public static IOException error(String subject) {
        return new IOException(subject + ": " + MESSAGE);
    }

    private static String ask() {
        try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
            full.write(ByteBuffer.allocate(1));
            return ENGLISH;
        } catch (IOException e) {
            String message = e.getMessage();
            // A subclass means that /dev/full could not be opened.
            return e.getClass() == IOException.class && message != null ? message : ENGLISH;
        }
    }

    /**
     * Obtains the local message now, so that {@link #isReasonOf} can later be called on any thread.
     * Engine threads only.
     */
    static void prepare() {
        // Class initialization does the work.
    }

    /**
     * Wraps an unrecognized write error so that {@link #isReasonOf} accepts it, if the disk is
     * nearly full. This is needed because only Linux provides its localized message.
     */
    static IOException recognized(IOException failure, Directory directory) throws IOException {
        boolean isUnknown =
                !DiskFile.IS_LINUX
                        && failure.getClass() == IOException.class
                        && !isReasonOf(failure);
        return isUnknown && directory.freeBytes() < StoreFile.CALL_BYTES
                ? new IOException(ENGLISH + ": " + failure.getMessage(), failure)
                : failure;
    }

    /**
     * Returns whether a failure means that the disk is full. Engine threads only, until {@link
     * #prepare} has been called.
     */
    public static boolean isReasonOf(@Nullable Throwable failure) {
        String message = failure == null ? null : failure.getMessage();
        return message != null
                && (message.contains(ENGLISH)
                        || message.contains(MESSAGE)
                        || OTHERS.stream().anyMatch(message::contains));
    }
}
