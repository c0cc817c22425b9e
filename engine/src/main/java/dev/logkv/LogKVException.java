package dev.logkv;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The base class of a store's failures: I/O errors, corruption, and states that prevent an
 * operation. Invalid arguments cause an {@link IllegalArgumentException} instead.
 */
public abstract sealed class LogKVException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private LogKVException(String message, @Nullable Throwable cause) {
        super(cause == null ? message : message.replace(cause.toString(), words(cause)), cause);
    }

    /**
     * Returns the text that describes a cause in a message. The class name means nothing to users,
     * so it is included only for bugs and for causes without a message.
     */
    static String words(Throwable cause) {
        String message = cause.getMessage();
        return message != null && (cause instanceof IOException || cause instanceof LogKVException)
                ? message
                : cause.toString();
    }

    /**
     * Thrown when stored data is corrupt or a file is missing. The store does not guess or repair
     * automatically, and leaves the file unchanged.
     *
     * <p>{@code logkv dump} prints the file, {@link LogKV#verify} finds all corruption in the
     * store, and {@link LogKV#repair} copies all intact data into a new store.
     */
    public static final class Corruption extends LogKVException {

        private static final long serialVersionUID = 1L;

        private final String file;
        private final long offset;
        private final String problem;

        /**
         * Creates the exception.
         *
         * @param file the name of the corrupt or missing file
         * @param offset the byte offset at which the corruption starts
         * @param problem what was expected at that offset and what was found
         */
        public Corruption(String file, long offset, String problem) {
            super(file + " is corrupt at offset " + offset + ": " + problem, null);
            this.file = file;
            this.offset = offset;
            this.problem = problem;
        }

        /** Returns the name of the corrupt or missing file. */
        public String file() {
            return file;
        }

        /** Returns the byte offset in the file at which the corruption starts. */
        public long offset() {
            return offset;
        }

        /** Returns what was expected at the offset and what was found. */
        public String problem() {
            return problem;
        }
    }

    /**
     * Thrown when a store, a feed name or a backup repository is already in use, in this process or
     * another.
     */
    public static final class Locked extends LogKVException {

        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception for a store that is already open.
         *
         * @param directory the store's directory
         * @param holder a human-readable description of the lock holder
         */
        public Locked(Path directory, String holder) {
            super("the store in " + directory + " is already open " + holder, null);
        }

        /**
         * Creates the exception for a locked resource other than a store.
         *
         * @param cause describes the lock holder, if that is known
         */
        public Locked(String message, @Nullable Locked cause) {
            super(message, cause);
        }
    }

    /**
     * Thrown by a write to a read-only store. Either the store was opened with {@link
     * LogKV#openReadOnly(Path)}, or an earlier failure has made it read-only; {@link #getCause}
     * returns that failure if it is known. Reads still work. To write again after a failure, close
     * the store, fix the cause and reopen it.
     */
    public static final class ReadOnly extends LogKVException {

        private static final long serialVersionUID = 1L;

        public ReadOnly(String reason, @Nullable Throwable cause) {
            super(
                    "the store is read-only: "
                            + reason
                            + (cause == null ? "" : " (" + cause + ")")
                            + "; close it, fix the cause and open it again",
                    cause);
        }

        /** Creates the exception for a store that was opened read-only. */
        public ReadOnly() {
            super("the store was opened with openReadOnly; to write to it, use open", null);
        }
    }

    /**
     * Thrown when the disk has too little free space, and flushes and compactions could not reclaim
     * enough. A write that throws this has written nothing.
     *
     * <p>Deletions still work, and they free space. Other writes succeed again as soon as there is
     * enough. If other files have taken the last free space, even the deletion of a single key may
     * be rejected. {@link Bucket#deleteRange} needs less space: about the size of the log before
     * its last flush.
     */
    public static final class OutOfSpace extends LogKVException {

        private static final long serialVersionUID = 1L;

        public OutOfSpace(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Thrown when another write has changed data that a {@link Transaction} read, or that data has
     * expired. The transaction has written nothing. Run it again from the start, so that it reads
     * the new data. {@link LogKV#transact} retries automatically, and throws this only if every
     * attempt conflicted.
     */
    public static final class Conflict extends LogKVException {

        private static final long serialVersionUID = 1L;

        private final boolean isExpiry;

        public Conflict(String message) {
            this(message, false);
        }

        public Conflict(String message, boolean isExpiry) {
            super(message, null);
            this.isExpiry = isExpiry;
        }

        /**
         * Returns whether the cause is the expiry of a value that was read, rather than another
         * write. After retries, this describes the last attempt.
         */
        public boolean isExpiry() {
            return isExpiry;
        }
    }

    /**
     * Thrown when a newer release wrote one of the files. Nothing was changed. Open the store with
     * that release or a newer one.
     */
    public static final class UnsupportedFormat extends LogKVException {

        private static final long serialVersionUID = 1L;

        public UnsupportedFormat(String file, int version, int supported) {
            super(
                    file
                            + " has format version "
                            + version
                            + ", and this release reads versions up to "
                            + supported
                            + ": open the store with the release that wrote it, or a newer one",
                    null);
        }
    }

    /**
     * Thrown when a read, write or fsync fails in the operating system, or when a write stall
     * exceeds the {@linkplain Options.Builder#stallTimeout stall timeout}.
     */
    public static final class Io extends LogKVException {

        private static final long serialVersionUID = 1L;

        public Io(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
