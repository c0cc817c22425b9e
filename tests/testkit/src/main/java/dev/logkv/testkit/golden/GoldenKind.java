package dev.logkv.testkit.golden;

import dev.logkv.Compression;
import dev.logkv.Options;

/**
 * The kinds of golden store archived for each release. Never change their seeds, steps or options.
 */
public enum GoldenKind {
    /** Closed cleanly. Its log and tables use every feature of the format. */
    CLOSED(1, 1_500),

    /** Its process was killed, and the last record is torn. */
    KILLED(2, 1_490),

    /** Written with the default options and never reopened. */
    DEFAULTS(3, 1_000),

    /** Like {@link #CLOSED}, with compressed tables. */
    LZ4(4, 1_510),

    /** Like {@link #LZ4}, with Zstandard, and with enough similar records to train dictionaries. */
    ZSTD(5, 1_520);

    final long seed;
    final int steps;

    GoldenKind(long seed, int steps) {
        this.seed = seed;
        this.steps = steps;
    }

    /** Returns the options for creating and opening this kind of store. */
    public Options options() {
        if (this == DEFAULTS) {
            return Options.defaults();
        }
        return Options.builder()
                .segmentBytes(Options.SEGMENT_BYTES_MIN)
                .memoryBudget(1 << 20)
                .tableBytes(this == ZSTD ? 1 << 20 : Options.TABLE_BYTES_MIN)
                .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                .freeSpaceFloor(0)
                .compression(
                        this == LZ4 || this == ZSTD
                                ? Compression.valueOf(name())
                                : Compression.NONE)
                .build();
    }

    /** Returns the number of records that are written before the steps. */
    int records() {
        return this == ZSTD ? 8_000 : 0;
    }
}
