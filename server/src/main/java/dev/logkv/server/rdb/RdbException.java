package dev.logkv.server.rdb;

/** Thrown for input that is malformed, or that uses an unknown part of the format. */
public final class RdbException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RdbException(String message) {
        super(message, null, false, false);
    }

    /** Throws an {@code RdbException} if the condition is false. */
    public static void require(boolean holds, String problem) {
        if (!holds) {
            throw new RdbException(problem);
        }
    }
}
