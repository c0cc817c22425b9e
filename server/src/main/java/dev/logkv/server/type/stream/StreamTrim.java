package dev.logkv.server.type.stream;

import org.jspecify.annotations.Nullable;

/**
 * Which of a stream's oldest entries to remove: those beyond a length, and those below an id.
 *
 * @param isApproximate whether to remove only whole {@linkplain StreamNodes nodes} (runs of
 *     entries)
 * @param limit the most entries that an approximate trim removes
 * @param keptFrom the id from which on all entries are kept, or null
 */
record StreamTrim(
        long lengthMax,
        StreamId idMin,
        boolean isApproximate,
        long limit,
        @Nullable StreamId keptFrom) {

    /** Creates a trim without a limit. */
    StreamTrim(long lengthMax, StreamId idMin, boolean isApproximate) {
        this(lengthMax, idMin, isApproximate, Long.MAX_VALUE, null);
    }

    StreamTrim limitedTo(long entries) {
        return new StreamTrim(lengthMax, idMin, isApproximate, entries, keptFrom);
    }

    /**
     * Returns a copy of this trim that removes only whole nodes, and only entries before {@code
     * id}.
     */
    StreamTrim ofNodesBefore(StreamId id) {
        return new StreamTrim(lengthMax, idMin, true, limit, id);
    }

    /** Returns whether to remove a stream's first entries, given their number and last id. */
    boolean removes(long length, long count, StreamId last) {
        return (length - count >= lengthMax || idMin.isAfter(last))
                && (keptFrom == null || keptFrom.isAfter(last));
    }
}
