package dev.logkv.engine.base.entry;

/**
 * A range tombstone. It hides every operation in its key range that has a lower sequence number.
 *
 * @param from the lower bound, inclusive
 * @param to the upper bound, exclusive
 * @param sequence the sequence number, at least 1
 */
public record RangeDeletion(BucketKey from, BucketKey to, long sequence) {

    /**
     * Decodes a range deletion, copying its bounds.
     *
     * @param operation an operation of kind {@link OperationKind#DELETE_RANGE}
     */
    public static RangeDeletion of(Operation operation, long sequence) {
        byte[] end = operation.copyOfValue();
        return new RangeDeletion(
                BucketKey.of(operation),
                BucketKey.endOfDeletion(operation.bucket(), end),
                sequence);
    }

    /** Returns the intersection with {@code [lower, upper)}, which may be empty. */
    RangeDeletion clippedTo(BucketKey lower, BucketKey upper) {
        boolean startsBefore = from.compareTo(lower) < 0;
        boolean endsAfter = to.compareTo(upper) > 0;
        return startsBefore || endsAfter
                ? new RangeDeletion(startsBefore ? lower : from, endsAfter ? upper : to, sequence)
                : this;
    }

    boolean contains(RangeDeletion other) {
        return from.compareTo(other.from) <= 0 && to.compareTo(other.to) >= 0;
    }

    /** Applies this deletion to a query, and returns whether the query's key is covered. */
    boolean answers(CoverQuery query) {
        query.mayChangeAt(from);
        query.mayChangeAt(to);
        if (from.compareTo(query.key()) <= 0 && to.compareTo(query.key()) > 0) {
            query.found(sequence);
        }
        return query.isCovered();
    }

    /** Returns whether the range contains no key. */
    boolean isEmpty() {
        return from.compareTo(to) >= 0;
    }
}
