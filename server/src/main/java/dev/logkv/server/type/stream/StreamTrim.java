package dev.logkv.server.type.stream;

/**
 * Which of a stream's oldest entries to remove: those beyond a length, and those below an id.
 *
 * @param isApproximate whether to remove only whole nodes
 * @param limit the most entries that an approximate trim removes
 */
record StreamTrim(long lengthMax, StreamId idMin, boolean isApproximate, long limit) {

    /** Returns whether to remove a stream's first entries, given their number and last id. */
    boolean removes(long length, long count, StreamId last) {
        return length - count >= lengthMax || idMin.isAfter(last);
    }
}
