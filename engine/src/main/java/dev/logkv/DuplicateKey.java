package dev.logkv;

/**
 * Thrown when two records of a {@link TypedBucket} would have the same key in a {@linkplain
 * Index#unique unique} index. The message names that key and the keys of both records. A write that
 * throws this has changed nothing, and its transaction can continue. The build of an index counts
 * all duplicates, and names the first twenty.
 */
public final class DuplicateKey extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String index;

    /** Creates the exception. Normally only the store calls this. */
    public DuplicateKey(String message, String index) {
        super(message);
        this.index = index;
    }

    /** Returns the name of the index. */
    public String index() {
        return index;
    }
}
