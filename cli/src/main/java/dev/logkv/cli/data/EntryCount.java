package dev.logkv.cli.data;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Streams;

/**
 * The number of entries in a range, counted or estimated. An estimate can be off by a large factor:
 * it includes every uncompacted version of a key, and assumes that all blocks of a table have
 * equally many entries, whatever their bucket.
 */
record EntryCount(long number, boolean isExact) {

    /** Ranges of up to this many entries are counted exactly. */
    private static final long COUNTED_MAX = 1_000_000;

    static EntryCount of(Bucket bucket, Range range) {
        long counted = count(bucket, range.limit(COUNTED_MAX + 1), () -> {});
        return counted <= COUNTED_MAX
                ? new EntryCount(counted, true)
                : new EntryCount(Math.max(counted, bucket.estimateCount(range)), false);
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
