package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * Splits the output of a flush into tables. Not thread-safe.
 *
 * <p>Where the keys overlap existing tables, the output tables are small: compaction will rewrite
 * them, and reclaims a table's space only after reading it to the end. Elsewhere, for example with
 * ascending keys, trivial moves take the tables to the bottom level unchanged. Those tables are
 * large and about equal in size, because a small last table would stay small permanently.
 */
final class FlushDivision {

    /**
     * A flush is a negligible part of a store that is this many times larger, so the space that its
     * tables take until their compaction matters less than the time to write them.
     */
    private static final int NEGLIGIBLE_PART = 16;

    private final Version version;
    private final Retention retention;
    private final long tableBytes;

    /** The size at which a table ends if it overlaps existing tables. */
    private final long partBytes;

    private final boolean isSmall;
    private final boolean isNegligible;

    /** See {@link #isShortLived}. */
    private boolean isShortLived;

    /** Estimated bytes left to flush, including the current table. */
    private long leftBytes;

    /** The size at which the current table ends regardless of overlap. */
    private long shareBytes;

    /** The size at which to check next whether the current table ends. */
    private long nextCheckBytes;

    /** The first key of the current table, or null before the first operation. */
    private @Nullable BucketKey first;

    /**
     * @param version the version with the existing tables
     * @param retention the flush's retention
     * @param logBytes size in the log of the data to flush, without large values
     * @param usedBytes the same with large values
     * @param shape gives the sizes of tables
     */
    FlushDivision(
            Version version, Retention retention, long logBytes, long usedBytes, TreeShape shape) {
        this.version = version;
        this.retention = retention;
        this.tableBytes = shape.tableBytes();
        this.isSmall = usedBytes < shape.smallBytes();
        this.isNegligible =
                usedBytes
                        <= new Tree(version)
                                        .tables().stream().mapToLong(TableMeta::rewriteBytes).sum()
                                / NEGLIGIBLE_PART;
        // Do not write small tables if there are range tombstones. Splitting tables also splits the
        // tombstones, which are then less likely to cover entire older tables.
        this.partBytes =
                retention.hasRangeDeletions()
                        ? Long.MAX_VALUE
                        : Math.max(tableBytes / TreeShape.SMALL_PART, TreeShape.TABLE_BYTES_LEAST);
        this.leftBytes = logBytes;
        beginTable();
    }

    /**
     * Returns the key of the next operation if the current table ends before it, or null.
     *
     * @param bytes size of the current table
     */
    @Nullable BucketKey endBefore(Operation next, long bytes) {
        if (first == null) {
            first = BucketKey.of(next);
            isShortLived = isShortLivedFrom(first);
        }
        if (bytes < nextCheckBytes || !retention.startsKey(next)) {
            return null;
        }
        BucketKey key = BucketKey.of(next);
        if (bytes < shareBytes && !isOnKeysOfOthers(first, key)) {
            nextCheckBytes = Math.min(shareBytes, bytes + partBytes);
            return null;
        }
        leftBytes = Math.max(0, leftBytes - bytes);
        beginTable();
        first = key;
        isShortLived = isShortLivedFrom(key);
        return key;
    }

    /**
     * Returns whether the current table's first compaction will rewrite it, and its size until then
     * hardly matters.
     */
    boolean isShortLived() {
        return isShortLived;
    }

    private boolean isShortLivedFrom(BucketKey key) {
        return isSmall || (isNegligible && isOnKeysOfOthers(key, key));
    }

    private void beginTable() {
        // Operations take about as many bytes in tables as in the log. Once that estimate is used
        // up, the remaining size is unknown.
        long share = leftBytes == 0 ? tableBytes : leftBytes / Math.ceilDiv(leftBytes, tableBytes);
        shareBytes = Math.max(share + share / 8, tableBytes / 2);
        nextCheckBytes = Math.min(shareBytes, partBytes);
    }

    private boolean isOnKeysOfOthers(BucketKey from, BucketKey to) {
        return version.runs().stream().anyMatch(run -> !run.overlapping(from, to).isEmpty());
    }
}
