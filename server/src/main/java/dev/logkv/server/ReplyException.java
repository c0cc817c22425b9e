package dev.logkv.server;

/** Thrown when a command of the host program gets an error reply. */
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
