package dev.logkv.cli.record;

/**
 * Thrown for a value with two valid readings. It is not malformed, so it ends the import instead of
 * being skipped.
 */
public final class AmbiguousValue extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message should name the option that resolves the ambiguity. */
    public AmbiguousValue(String message) {
        super(message);
    }

    /** Returns a failure with another message, which is ambiguous if its cause is. */
    public static IllegalArgumentException reworded(
            String message, IllegalArgumentException cause) {
        return cause instanceof AmbiguousValue
                ? new AmbiguousValue(message)
                : new IllegalArgumentException(message, cause);
    }
}
