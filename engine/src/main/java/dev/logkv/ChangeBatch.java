package dev.logkv;

import java.time.Instant;
import java.util.List;

/**
 * The changes of one write, batch or transaction, as returned by a {@link ChangeFeed}. Thread-safe
 * as long as the arrays of its changes are not modified.
 *
 * @param sequence the sequence number of the last operation, greater than that of every earlier
 *     batch. If {@code isContinued} is true, it repeats the previous batch's number instead, so
 *     that a consumer that resumes after it restarts the bulk load. To resume or to detect
 *     duplicates, use {@link ChangeFeed#position}, which differs for every batch
 * @param time when the batch was written
 * @param changes the changes in write order; the last change to a key wins
 * @param isContinued whether the next batch continues this one. Only {@linkplain Bucket#load bulk
 *     loads} are split into parts. Each part has all puts for a subset of the keys, in key order
 */
public record ChangeBatch(long sequence, Instant time, List<Change> changes, boolean isContinued) {

    public ChangeBatch {
        changes = List.copyOf(changes);
    }
}
