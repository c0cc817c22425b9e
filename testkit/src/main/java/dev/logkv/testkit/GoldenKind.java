package dev.logkv.testkit;

import dev.logkv.Compression;
import dev.logkv.Options;

/** The golden stores that there are of each release. Never change what one is made of. */
public enum GoldenKind {
    /** Closed in order. Its log and its tables have everything that a store can have. */
    CLOSED(1, 1_500),

    /** Its process was killed, and the last record is torn. */
    KILLED(2, 1_490),

    /** Made with the default options, and opened once. */
    DEFAULTS(3, 1_000),

    /** Like the first, with compressed tables. */
    LZ4(4, 1_510);

    final long seed;
    final int steps;

    GoldenKind(long seed, int steps) {
        this.seed = seed;
        this.steps = steps;
    }

    /** Returns the options that it is made and opened with. */
    public Options options() {
        if (this == DEFAULTS) {
            return Options.defaults();
        }
        return Options.builder()
                .segmentBytes(Options.SEGMENT_BYTES_MIN)
                .memoryBudget(1 << 20)
                .tableBytes(Options.TABLE_BYTES_MIN)
                .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                .freeSpaceFloor(0)
                .compression(this == LZ4 ? Compression.LZ4 : Compression.NONE)
                .build();
    }
}
