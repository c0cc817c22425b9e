package dev.logkv;

import java.time.Instant;
import java.util.List;

/**
 * What one write, batch or transaction has changed.
 *
 * @param sequence sequence number of its last operation, greater than that of every batch before;
 *     or that of the batch before, if this one is continued, so that whoever goes on after it
 *     begins the load again. To resume or to detect repeats, use {@link ChangeFeed#position}, which
 *     differs for every batch
 * @param time when it was written
 * @param changes in the order in which they were made; of two on one key the later one counts
 * @param isContinued whether the next batch has more of the same. Only {@linkplain Bucket#load bulk
 *     loads} come in pieces. Each has all puts of some keys, in the order of the keys
 */
public record ChangeBatch(long sequence, Instant time, List<Change> changes, boolean isContinued) {

    public ChangeBatch {
        changes = List.copyOf(changes);
    }
}
