package dev.logkv.engine.fs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells a full device, or a quota that is used up, from a device that fails. Java has no error
 * numbers, only the operating system's message, which may be in any language. So Linux is asked for
 * it, by a write to {@code /dev/full}.
 */
public final class FullDevice {

    /** What Linux and macOS say in English. */
    private static final String ENGLISH = "No space left on device";

    /** In English: a used-up quota on Linux and macOS, and Windows' errors 112, 39 and 1295. */
    private static final List<String> OTHERS =
            List.of(
                    "Disk quota exceeded",
                    "Disc quota exceeded",
                    "There is not enough space on the disk",
                    "The disk is full",
                    "storage quota was exceeded");

    private static final String MESSAGE = ask();

    private FullDevice() {}

    private static String ask() {
        try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
            full.write(ByteBuffer.allocate(1));
            return ENGLISH;
        } catch (IOException e) {
            String message = e.getMessage();
            // Another class says that there is no such device.
            return e.getClass() == IOException.class && message != null ? message : ENGLISH;
        }
    }

    /**
     * Asks the system for its message now, if nobody has yet, so that {@link #isReasonOf} can be
     * called on any thread. Engine threads.
     */
    static void prepare() {
        // That the class is there is all.
    }

    /**
     * Returns a failed write as {@link #isReasonOf} recognizes it, if the disk has no room for one.
     * Only Linux can be asked for its message in the user's language.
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

    /** Returns whether a call has failed because there is no space left. Engine threads. */
    public static boolean isReasonOf(@Nullable Throwable failure) {
        String message = failure == null ? null : failure.getMessage();
        return message != null
                && (message.contains(ENGLISH)
                        || message.contains(MESSAGE)
                        || OTHERS.stream().anyMatch(message::contains));
    }
}
