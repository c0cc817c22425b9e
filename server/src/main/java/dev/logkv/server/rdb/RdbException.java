package dev.logkv.server.rdb;

/** Thrown for input that is malformed, or that uses an unknown part of the format. */
public final class RdbException extends RuntimeException {
    /**
     * The explanation that follows the message of an {@linkplain #unsupported unsupported} part.
     */
    public static final String NEWER_FEATURE =
            "the data uses a feature of a newer Redis or of a module, which LogKV lacks";

    private static final long serialVersionUID = 1L;

    private final boolean isUnsupported;

    public RdbException(String message) {
        this(message, false);
    }

    private RdbException(String message, boolean isUnsupported) {
        super(message, null, false, false);
        this.isUnsupported = isUnsupported;
    }

    /** Returns the exception for a part of the format that intact input can have. */
    public static RdbException unsupported(String message) {
        return new RdbException(message, true);
    }

    public boolean isUnsupported() {
        return isUnsupported;
    }

    /** Throws an {@code RdbException} if the condition is false. */
    public static void require(boolean holds, String problem) {
        if (!holds) {
            throw new RdbException(problem);
        }
    }
}
