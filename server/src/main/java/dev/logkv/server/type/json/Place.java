package dev.logkv.server.type.json;

/**
 * The position of a value in a {@link JsonText}.
 *
 * @param entry the offset of its name if it is a member of an object, or else of the value
 * @param value the offset of the value
 * @param depth the number of containers around it
 */
record Place(int entry, int value, int depth) {
    static final Place ROOT = new Place(0, 0, 0);

    /** The estimated heap size of a place in a list. */
    static final int BYTES = 32;

    boolean isRoot() {
        return depth == 0;
    }

    boolean isMember() {
        return entry != value;
    }

    /** Returns the end of a member's quoted name. */
    int nameEnd() {
        return value - 1;
    }
}
