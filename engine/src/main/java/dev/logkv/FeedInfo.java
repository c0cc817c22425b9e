package dev.logkv;

import java.time.Instant;

/**
 * The status of a named change feed, as returned by {@link LogKV#feeds}. Immutable and thread-safe.
 *
 * @param name the feed name
 * @param sequence the last acknowledged sequence number
 * @param behindBytes the feed's lag: bytes written to the log after that sequence number, excluding
 *     bulk loads
 * @param keptBytes the size of the files that the store would have deleted without this feed, in
 *     bytes
 * @param acknowledged the time of the last acknowledgement, or of the feed's creation
 * @param isLost whether changes that the feed has not returned are no longer in the log, so that it
 *     will throw {@link FeedLost}
 */
public record FeedInfo(
        String name,
        long sequence,
        long behindBytes,
        long keptBytes,
        Instant acknowledged,
        boolean isLost) {}
