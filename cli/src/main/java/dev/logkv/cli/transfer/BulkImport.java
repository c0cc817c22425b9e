package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.Load;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores all records of one import in a single atomic bulk load. Not thread-safe. */
final class BulkImport implements Importer.Target {

    private final Bucket bucket;
    private final Streams streams;
    private @Nullable Load load;
    private long records;

    BulkImport(Bucket bucket, Streams streams) {
        this.bucket = bucket;
        this.streams = streams;
    }

    /** Runs the code that reads the records, and then commits the load. */
    void run(Runnable reading) {
        long entries;
        try (var progress = ProgressBar.on(streams, "sort", ProgressBar.UNKNOWN, Humanize::bytes)) {
            entries =
                    bucket.load(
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
