package dev.logkv.engine.base.entry;

/**
 * The ids by which value pointers refer to segments. The id of a log segment is its segment number.
 * The id of a value segment, which holds relocated values, is {@link #VALUES_FIRST} plus its file
 * number, which is allocated like a table's. On disk: never change.
 */
public final class SegmentId {

    /** The start of the id range for value segments. */
    private static final long VALUES_FIRST = 1L << 62;

    private SegmentId() {}

    /** Returns the id of the value segment with the given file number. */
    public static long ofValues(long number) {
        return VALUES_FIRST + number;
    }

    /** Returns whether a segment is, or was, part of the log. */
    public static boolean isOfLog(long id) {
        return id < VALUES_FIRST;
    }

    /** Returns the number in the segment's file name. */
    public static long number(long id) {
        return isOfLog(id) ? id : id - VALUES_FIRST;
    }
}
