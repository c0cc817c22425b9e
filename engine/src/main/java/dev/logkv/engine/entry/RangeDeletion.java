package dev.logkv.engine.entry;

import dev.logkv.engine.codec.Bytes;

/**
 * The removal of all keys of a range. It hides every operation on these keys that has a lower
 * sequence number.
 *
 * @param from the first place that it covers
 * @param to the first place after it
 * @param sequence its sequence number, at least 1
 */
public record RangeDeletion(BucketKey from, BucketKey to, long sequence) {

    /**
     * Copies one out of an operation.
     *
     * @param operation of kind {@link OperationKind#DELETE_RANGE}
     */
    public static RangeDeletion of(Operation operation, long sequence) {
        byte[] end = Bytes.copy(operation.bytes(), operation.valueOffset(), operation.valueBytes());
        return new RangeDeletion(
                BucketKey.of(operation),
                BucketKey.endOfDeletion(operation.bucket(), end),
                sequence);
    }

    /** Returns the part of this between two places, which may be empty. */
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

    /** Tells a query about this deletion, and returns whether it covers the key. */
    boolean answers(CoverQuery query) {
        query.mayChangeAt(from);
        query.mayChangeAt(to);
        if (from.compareTo(query.key()) <= 0 && to.compareTo(query.key()) > 0) {
            query.found(sequence);
        }
        return query.isCovered();
    }

    /** Returns whether there is no place between the two. */
    boolean isEmpty() {
        return from.compareTo(to) >= 0;
    }
}
