package dev.logkv.engine.base.entry;

import dev.logkv.LogKVException;
import org.jspecify.annotations.Nullable;

/**
 * Data that could not be read while salvaging a corrupt store.
 *
 * @param file the name of the corrupt or missing file
 * @param offset the byte offset at which the corruption starts
 * @param problem the expected and the actual contents
 * @param operations the number of lost operations, or {@link #UNKNOWN}
 * @param from the smallest key that may be affected, or null if unbounded
 * @param to the greatest key that may be affected, inclusive, or null if unbounded
 */
public record Loss(
        String file,
        long offset,
        String problem,
        long operations,
        @Nullable BucketKey from,
        @Nullable BucketKey to) {

    /** The value of {@link #operations} if the number is unknown. */
    public static final long UNKNOWN = -1;

    /** Returns a loss that may affect any key. */
    public static Loss anywhere(String file, long offset, String problem, long operations) {
        return new Loss(file, offset, problem, operations, null, null);
    }

    /** Returns the report of corruption that by itself loses no operation. */
    public static Loss harmless(LogKVException.Corruption problem) {
        return anywhere(problem.file(), problem.offset(), problem.problem(), 0);
    }

    /** Combines this loss with another one caused by the same corruption. */
    public Loss and(Loss more) {
        if (operations == UNKNOWN || more.operations == UNKNOWN) {
            return operations == UNKNOWN ? more : this;
        }
        return new Loss(
                file,
                offset,
                problem,
                operations + more.operations,
                from == null || more.from == null ? null : min(from, more.from),
                to == null || more.to == null ? null : max(to, more.to));
    }

    private static BucketKey min(BucketKey a, BucketKey b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    private static BucketKey max(BucketKey a, BucketKey b) {
        return a.compareTo(b) >= 0 ? a : b;
    }
}
