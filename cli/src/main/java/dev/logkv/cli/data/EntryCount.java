package dev.logkv.cli.data;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Streams;

/**
 * The number of entries in a range: exact for small ranges or on request, otherwise a cheap
 * estimate.
 */
record EntryCount(long number, boolean isExact) {

    /** Ranges of up to this many entries are counted exactly. */
    private static final long COUNTED_MAX = 1_000;

    static EntryCount of(Bucket bucket, Range range) {
        long estimate = bucket.estimateCount(range);
        if (estimate <= COUNTED_MAX) {
            long counted = count(bucket, range.limit(COUNTED_MAX + 1), () -> {});
            if (counted <= COUNTED_MAX) {
                return new EntryCount(counted, true);
            }
        }
        return new EntryCount(estimate, false);
    }

    static EntryCount exactlyOf(Bucket bucket, Range range, Streams streams) {
        return new EntryCount(count(bucket, range, streams::checkInterrupted), true);
    }

    private static long count(Bucket bucket, Range range, Runnable onEntry) {
        long entries = 0;
        try (Cursor cursor = bucket.scan(range)) {
            while (cursor.next()) {
                onEntry.run();
                entries++;
            }
        }
        return entries;
    }

    /** Returns the number, marked if it is an estimate. */
    @Override
    public String toString() {
        return (isExact ? "" : "about ") + Humanize.count(number);
    }
}
