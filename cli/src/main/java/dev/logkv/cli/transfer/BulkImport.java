package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.cli.command.TemporaryPath;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.Overwrites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores all records of one import in a single atomic bulk load. Not thread-safe. */
final class BulkImport implements Importer.Target {

    private final Bucket bucket;
    private final Streams streams;
    private final Overwrites overwrites;
    private final boolean merges;
    private @Nullable Load load;

    /** A temporary copy of the loaded records, because a load cannot be read before its end. */
    private @Nullable LogKV copy;

    private long records;

    /**
     * Prepares a load.
     *
     * @param merges whether a record may keep components of an earlier one with the same key
     */
    BulkImport(Bucket bucket, Streams streams, Overwrites overwrites, boolean merges) {
        this.bucket = bucket;
        this.streams = streams;
        this.overwrites = overwrites;
        this.merges = merges;
    }

    /** Runs the code that reads the records, and then commits the load. */
    void run(Runnable reading) {
        long entries;
        try (var progress = ProgressBar.on(streams, "sort", ProgressBar.UNKNOWN, Humanize::bytes)) {
            entries =
                    bucket.load(
                            target -> {
                                load = target;
                                if (merges) {
                                    runWithCopy(reading);
                                } else {
                                    reading.run();
                                }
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
        overwrites.report(streams);
    }

    private void runWithCopy(Runnable reading) {
        Options options = Options.builder().freeSpaceFloor(0).build();
        try (var directory = TemporaryPath.directory("logkv-import");
                LogKV scratch = LogKV.open(directory.path(), options)) {
            directory.beforeDeleting(scratch::close);
            copy = scratch;
            overwrites.readFirst(scratch);
            reading.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
        LogKV scratch = copy;
        if (scratch != null) {
            Importer.Target.batches(scratch, () -> scratch, Durability.BUFFERED)
                    .store(keys, values, expiries);
        }
        records += keys.size();
    }
}
