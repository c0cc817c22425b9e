package dev.logkv.engine.store.feed;

import dev.logkv.FeedPosition;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.tailing.BatchReader;
import java.util.HexFormat;
import java.util.UUID;

/**
 * The decoded form of a {@link FeedPosition}, without the store id. See docs/format/position.md.
 *
 * @param log the position at which the log continues
 * @param loadedEntries the number of entries already returned from a bulk load at that position, or
 *     0
 * @param stamp the checksum of those entries if there are any, otherwise {@link BatchReader#stamp}
 */
public record FeedPoint(LogPosition log, long loadedEntries, int stamp) {

    /** Returns the point at a position whose stamp is not known. */
    public static FeedPoint at(LogPosition log) {
        return new FeedPoint(log, 0, BatchReader.NO_STAMP);
    }

    /** The inverse of {@link #in}. */
    public static FeedPoint of(FeedPosition position) {
        String[] fields = position.toString().split(":", -1);
        return new FeedPoint(
                new LogPosition(
                        Long.parseLong(fields[4]),
                        Long.parseLong(fields[5]),
                        position.sequence() + 1),
                Long.parseLong(fields[3]),
                HexFormat.fromHexDigits(fields[6]));
    }

    /** Returns this point as a position in a store. */
    public FeedPosition in(UUID storeId) {
        return FeedPosition.parse(
                "p1:%s:%s:%s:%s:%s:%s"
                        .formatted(
                                storeId,
                                sequence(),
                                loadedEntries,
                                log.segment(),
                                log.offset(),
                                HexFormat.of().toHexDigits(stamp)));
    }

    /** Returns the sequence number of the last operation before {@link #log}. */
    public long sequence() {
        return log.nextSequence() - 1;
    }
}
