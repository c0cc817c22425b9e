package dev.logkv;

import java.time.Duration;
import java.util.Locale;

/**
 * The valid ranges of the {@link Options}. Each check throws an {@link IllegalArgumentException}
 * that names the value and the range.
 */
final class OptionRanges {
    /**
     * The smallest {@code diskBytesMax}. With less, most of the space would be reserved for
     * flushes, compactions and deletions.
     */
    private static final long DISK_BYTES_MIN = 8 << 20;

    private OptionRanges() {}

    static void checkSyncInterval(Duration interval) {
        if (interval.isNegative() || interval.compareTo(Options.SYNC_INTERVAL_MAX) > 0) {
            throw new IllegalArgumentException(
                    "syncInterval is %s; must be between 0 (no background sync) and %s"
                            .formatted(interval, Options.SYNC_INTERVAL_MAX));
        }
    }

    static void checkSegmentBytes(long bytes) {
        if (bytes < Options.SEGMENT_BYTES_MIN
                || bytes > Options.SEGMENT_BYTES_MAX
                || bytes % Options.SEGMENT_BYTES_MIN != 0) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "segmentBytes is %,d; must be a positive multiple of %,d, at most %,d",
                            bytes,
                            Options.SEGMENT_BYTES_MIN,
                            Options.SEGMENT_BYTES_MAX));
        }
    }

    static void checkMemoryBudget(long bytes) {
        if (bytes < Resources.MEMORY_BUDGET_MIN) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "memoryBudget is %,d bytes; must be at least %,d",
                            bytes,
                            Resources.MEMORY_BUDGET_MIN));
        }
    }

    static void checkTableBytes(long bytes) {
        if (bytes < Options.TABLE_BYTES_MIN || bytes > Options.TABLE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "tableBytes is %,d; must be between %,d and %,d",
                            bytes,
                            Options.TABLE_BYTES_MIN,
                            Options.TABLE_BYTES_MAX));
        }
    }

    static void checkValueSeparationBytes(int bytes) {
        if (bytes != 0
                && (bytes < Options.VALUE_SEPARATION_BYTES_MIN || bytes > LogKV.VALUE_BYTES_MAX)) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "valueSeparationBytes is %,d; must be 0 (off) or between %,d and %,d",
                            bytes,
                            Options.VALUE_SEPARATION_BYTES_MIN,
                            LogKV.VALUE_BYTES_MAX));
        }
    }

    static void checkStallTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.compareTo(Options.STALL_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "stallTimeout is %s; must be between 0 (fail immediately) and %s"
                            .formatted(timeout, Options.STALL_TIMEOUT_MAX));
        }
    }

    static void checkFreeSpaceFloor(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT, "freeSpaceFloor is %,d bytes; must be at least 0", bytes));
        }
    }

    static void checkDiskBytesMax(long bytes) {
        if (bytes != 0 && bytes < DISK_BYTES_MIN) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "diskBytesMax is %,d; must be 0 (no limit) or at least %,d",
                            bytes,
                            DISK_BYTES_MIN));
        }
    }

    static void checkScrubBytesPerSecond(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "scrubBytesPerSecond is %,d; must be at least 0 (off)",
                            bytes));
        }
    }
}
