package dev.logkv.engine.table.format;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.base.entry.ValueReference;
import java.util.List;

/**
 * The statistics and key bounds of a table, stored both in its footer and in the manifest.
 *
 * @param entries the number of operations, excluding range deletions
 * @param tombstones the number of entries that are tombstones
 * @param expiring the number of entries that have an expiry time
 * @param expiryMinMillis the earliest expiry time, in milliseconds since the epoch; 0 if there is
 *     none
 * @param expiryMaxMillis the latest expiry time; 0 if there is none
 * @param rangeDeletions the number of range deletions
 * @param first the first key, or the start of the first range deletion if that is earlier
 * @param last the last key, or the end of the last range deletion if that is later
 * @param sequenceMin the lowest sequence number; may be 0 in the bottom level, where sequence
 *     numbers that no reader needs are replaced by 0
 * @param sequenceMax the highest sequence number
 * @param fileBytes length of the file
 * @param dataBytes total size of all entries, before compression
 * @param deadBytes total size of tombstones and of entries that only old snapshots can see
 * @param references how much the table points to in each value segment, ordered by segment id
 */
public record TableProperties(
        long entries,
        long tombstones,
        long expiring,
        long expiryMinMillis,
        long expiryMaxMillis,
        long rangeDeletions,
        BucketKey first,
        BucketKey last,
        long sequenceMin,
        long sequenceMax,
        long fileBytes,
        long dataBytes,
        long deadBytes,
        List<ValueReference> references) {

    public TableProperties {
        references = List.copyOf(references);
    }

    /** Returns the properties of a table that may have any keys. */
    static TableProperties unknown(long fileBytes) {
        BucketKey first = BucketKey.startOf(0);
        BucketKey last = BucketKey.startOf(Integer.MAX_VALUE);
        long any = Loss.UNKNOWN;
        return new TableProperties(
                any, 0, 0, 0, 0, any, first, last, 0, 0, fileBytes, 0, 0, List.of());
    }

    /**
     * Returns whether this table by itself shows signs of garbage: tombstones, old versions, range
     * deletions, or entries that have expired by {@code nowMillis}.
     */
    public boolean mayHaveGarbage(long nowMillis) {
        return deadBytes > 0
                || rangeDeletions > 0
                || (expiring > 0 && expiryMinMillis <= nowMillis);
    }
}
