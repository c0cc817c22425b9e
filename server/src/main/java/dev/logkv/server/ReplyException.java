package dev.logkv.server;

/** Thrown when a command that the application runs in-process gets an error reply. */
public final class ReplyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the reply, which starts with its code, such as {@code WRONGTYPE}
     */
    public ReplyException(String message) {
        super(message);
    }
}
