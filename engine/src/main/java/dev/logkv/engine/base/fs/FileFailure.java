package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites file system exceptions so that the message gives the path, the cause and a remedy. The
 * JDK's messages often contain only the path and leave the cause to the class name.
 */
public final class FileFailure {

    /** A file system operation. */
    interface Call<T extends @Nullable Object> {
        T run() throws IOException;
    }

    /** The file system cannot map a file. That says nothing about the file's content. */
    static final class Unmappable extends FileSystemException {

        private static final long serialVersionUID = 1L;

        private Unmappable(String file, String reason) {
            super(file, null, reason);
        }
    }

    /** The user may read a file but not sync it, which on Windows needs write access. */
    private static final class Unsyncable extends FileSystemException {

        private static final long serialVersionUID = 1L;

        private Unsyncable(String file, String reason) {
            super(file, null, reason);
        }
    }

    private FileFailure() {}

    /** Returns whether a failure means only that this user must leave an fsync to the writer. */
    public static boolean isUnsyncable(@Nullable Throwable failure) {
        return failure instanceof Unsyncable;
    }

    /** Returns whether a failure means only that a file does not exist. */
    public static boolean isMissing(Throwable failure) {
        return failure instanceof NoSuchFileException;
    }

    /** Returns an exception for which {@link #isMissing} is true. */
    public static IOException missing(Path path, String reason) {
        return new NoSuchFileException(path.toString(), null, reason);
    }

    /** Runs an operation and improves the message of its exception. */
    static <T extends @Nullable Object> T explained(Path path, Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (IOException e) {
            throw explained(path, e);
        }
    }

    /**
     * Returns an exception of the same kind with a better message, or the original if there is none
     * to give.
     *
     * @param path the operation's path, used if the exception has none
     */
    static IOException explained(Path path, IOException failure) {
        if (failure instanceof FileSystemException named) {
            return explained(named);
        }
        return FullDevice.isReasonOf(failure)
                ? caused(failure, new FileSystemException(path.toString(), null, full(failure)))
                : failure;
    }

    /** Improves the message of an exception that has a path, keeping its kind. */
    public static FileSystemException explained(FileSystemException failure) {
        String file = failure.getFile();
        String other = failure.getOtherFile();
        String reason = failure.getReason();
        if (reason != null && failure.getClass() != FileSystemException.class) {
            return failure;
        }
        if (failure instanceof NoSuchFileException) {
            return caused(failure, new NoSuchFileException(file, other, missing(file)));
        }
        if (failure instanceof AccessDeniedException) {
            String help = "permission denied; grant access to the user that runs this program";
            return caused(failure, new AccessDeniedException(file, other, help));
        }
        if (failure instanceof FileAlreadyExistsException) {
            return caused(
                    failure,
                    new FileAlreadyExistsException(
                            file, other, "the file or directory already exists"));
        }
        String help = help(failure);
        return help == null ? failure : caused(failure, new FileSystemException(file, other, help));
    }

    /** Explains the failure of a call that locks an open file. */
    static IOException ofLock(Path file, IOException failure) {
        String help =
                "the file system cannot lock files ("
                        + failure.getMessage()
                        + "); use a directory on a local disk, or on NFS"
                        + " start the lock service or mount with the option nolock";
        return isRefusal(failure)
                ? caused(failure, new FileSystemException(file.toString(), null, help))
                : failure;
    }

    /** Explains that a reader was denied the write access that an fsync needs. */
    static IOException ofSync(Path file, IOException failure) {
        String help =
                "the newest writes may not be durable, and this user cannot sync them; grant it"
                        + " write access, or have the store's writer sync or reopen the store";
        return caused(failure, new Unsyncable(file.toString(), help));
    }

    /** Explains the failure of a call that maps an open file. */
    static IOException ofMap(String file, IOException failure) {
        String help =
                "the file system cannot map this file into memory ("
                        + failure.getMessage()
                        + "); LogKV needs mmap, so use a directory on a local disk, not a folder shared"
                        + " with a virtual machine or a FUSE mount with direct_io";
        return isRefusal(failure) ? caused(failure, new Unmappable(file, help)) : failure;
    }

    /**
     * Returns whether the system has refused a call for another reason than a lack of memory or
     * space. The error differs between file systems, and its text is localized.
     */
    private static boolean isRefusal(IOException failure) {
        return failure.getClass() == IOException.class
                && !(failure.getCause() instanceof OutOfMemoryError)
                && !FullDevice.isReasonOf(failure);
    }

    private static String missing(String file) {
        Path directory = Path.of(file).getParent();
        return directory == null || !Files.notExists(directory)
                ? "no such file or directory"
                : "there is no directory " + directory + "; create it first";
    }

    /** Returns the OS's reason with a remedy, or null if none is known. */
    private static @Nullable String help(FileSystemException failure) {
        String reason = String.valueOf(failure.getReason());
        if (FullDevice.isReasonOf(failure)) {
            return full(failure);
        }
        return switch (reason) {
            case "Read-only file system" -> "read-only file system; nothing can be written there";
            case "Not a directory" -> "a part of this path is a file, not a directory";
            default -> null;
        };
    }

    /**
     * Returns the message for a full disk. It includes the OS's text, by which {@link FullDevice}
     * recognizes the error.
     */
    private static String full(IOException failure) {
        String reason =
                failure instanceof FileSystemException named
                        ? named.getReason()
                        : failure.getMessage();
        return reason + "; free some disk space";
    }

    private static <T extends FileSystemException> T caused(IOException cause, T explained) {
        explained.initCause(cause);
        return explained;
    }
}
