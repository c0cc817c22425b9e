package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.Load;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.RecordReader;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stores all records of one import in a single atomic bulk load. Not thread-safe. */
final class BulkImport implements Importer.Target {

    private final Supplier<Bucket> bucket;
    private final Streams streams;
    private final @Nullable Predicate<byte[]> isPartial;
    private final SeenKeys seen = new SeenKeys();
    private @Nullable Load load;
    private long records;

    /**
     * Creates the target.
     *
     * @param isPartial tells whether the current record's value omits components; null if values
     *     are never merged
     */
    BulkImport(Supplier<Bucket> bucket, Streams streams, @Nullable Predicate<byte[]> isPartial) {
        this.isPartial = isPartial;
        this.bucket = bucket;
        this.streams = streams;
    }

    /** Runs the code that reads the records, and then commits the load. */
    void run(Runnable reading) {
        long entries;
        try (var progress = ProgressBar.on(streams, "sort", ProgressBar.UNKNOWN, Humanize::bytes)) {
            entries =
                    bucket.get()
                            .load(
                                    target -> {
                                        load = target;
                                        reading.run();
                                    },
                                    (done, total) -> {
                                        streams.checkInterrupted();
                                        progress.update(done, total);
                                    });
        }
        if (entries < records) {
            streams.say(
                    "%s records replaced earlier ones of this import with the same key"
                            .formatted(Humanize.count(records - entries)));
        }
    }

    /**
     * Refuses a partial record whose key has occurred, because a load cannot read its own writes.
     */
    @Override
    public void check(RecordReader record) throws BadRecordException {
        if (isPartial != null && seen.add(record.key()) && isPartial.test(record.key())) {
            throw BadRecordException.finalAt(
                    record.place(),
                    "this record omits components, and its key may repeat an earlier one, which --bulk cannot merge; omit --bulk");
        }
    }

    @Override
    public void store(List<byte[]> keys, List<byte[]> values, List<@Nullable Instant> expiries) {
        Load target = load;
        if (target == null) {
            throw new IllegalStateException("the load has not begun");
        }
        for (int i = 0; i < keys.size(); i++) {
            target.put(keys.get(i), values.get(i), expiries.get(i));
        }
        records += keys.size();
    }
}
