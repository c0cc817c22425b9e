package dev.logkv.engine.base.entry;

/** The type tag of an operation, like RocksDB's value type. On disk: never renumber. */
public final class OperationKind {

    /** Stores a value. */
    public static final byte PUT = 1;

    /** Stores a value that expires at a wall-clock time. */
    public static final byte PUT_EXPIRING = 2;

    /** Removes the key. */
    public static final byte DELETE = 3;

    /**
     * Removes all keys in a range. The key field holds the inclusive lower bound, and the value
     * field the exclusive upper bound. An empty upper bound means the end of the bucket.
     */
    public static final byte DELETE_RANGE = 4;

    /** A put whose value is in the value log; the value field holds a {@link ValuePointer}. */
    public static final byte PUT_SEPARATED = 5;

    /** Like {@link #PUT_SEPARATED}, with an expiry time. */
    public static final byte PUT_SEPARATED_EXPIRING = 6;

    private OperationKind() {}

    /** Returns whether a byte is a valid kind in the log. */
    static boolean isLogged(byte kind) {
        return kind >= PUT && kind <= DELETE_RANGE;
    }

    /** Returns whether a byte is a valid kind for a table entry. */
    public static boolean isTabled(byte kind) {
        return kind >= PUT && kind <= PUT_SEPARATED_EXPIRING && kind != DELETE_RANGE;
    }

    /** Returns whether an operation of this kind removes keys. */
    public static boolean isDeletion(byte kind) {
        return kind == DELETE || kind == DELETE_RANGE;
    }

    /** Returns whether an operation of this kind has a value pointer instead of a value. */
    public static boolean isSeparated(byte kind) {
        return kind >= PUT_SEPARATED;
    }

    /** Returns whether an operation of this kind has an expiry time. */
    public static boolean expires(byte kind) {
        return kind == PUT_EXPIRING || kind == PUT_SEPARATED_EXPIRING;
    }

    /** Returns the corresponding kind of put with a value pointer. */
    public static byte separated(byte kind) {
        return expires(kind) ? PUT_SEPARATED_EXPIRING : PUT_SEPARATED;
    }

    /** Returns the corresponding kind of put with an inline value. */
    public static byte whole(byte kind) {
        return expires(kind) ? PUT_EXPIRING : PUT;
    }

    /** Returns whether an operation of this kind has a value field. */
    public static boolean hasValue(byte kind) {
        return kind != DELETE;
    }

    /** Returns whether this kind is a put, with an inline or a separated value. */
    public static boolean isPut(byte kind) {
        return kind != DELETE && kind != DELETE_RANGE;
    }
}
