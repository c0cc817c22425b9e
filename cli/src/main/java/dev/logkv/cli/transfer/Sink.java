package dev.logkv.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Load;
import dev.logkv.LogKV;
import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.ProgressBar;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.TypedJson;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.engine.tool.StoredCodecs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The last stage of an import, which takes its entries in batches. Not thread-safe. */
sealed interface Sink {

    /**
     * Takes one batch.
     *
     * @param bucket the bucket, which is null only in a dry run
     */
    void store(@Nullable Bucket bucket, List<Entry> batch);

    /** Runs the code that produces all batches. */
    default void run(Runnable reading) {
        reading.run();
    }

    /** Writes each batch atomically. */
    record Batches(LogKV db, Durability durability) implements Sink {

        @Override
        public void store(@Nullable Bucket bucket, List<Entry> entries) {
            Bucket target = requireNonNull(bucket);
            db.write(
                    batch -> {
                        for (Entry entry : entries) {
                            if (entry.expiry() == null) {
                                batch.put(target, entry.key(), entry.value());
                            } else {
                                batch.put(target, entry.key(), entry.value(), entry.expiry());
                            }
                        }
                    },
                    durability);
        }
    }

    /** Stores all batches at the end, in one atomic bulk load. */
    final class BulkLoad implements Sink {

        private final Bucket target;
        private final Streams streams;
        private @Nullable Load load;
        private long records;

        BulkLoad(Bucket target, Streams streams) {
            this.target = target;
            this.streams = streams;
        }

        @Override
        public void run(Runnable reading) {
            long entries;
            try (var progress =
                    ProgressBar.on(streams, "sort", ProgressBar.UNKNOWN, Humanize::bytes)) {
                entries =
                        target.load(
                                begun -> {
                                    load = begun;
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
        public void store(@Nullable Bucket bucket, List<Entry> batch) {
            Load begun = requireNonNull(load, "the load has not begun");
            batch.forEach(entry -> begun.put(entry.key(), entry.value(), entry.expiry()));
            records += batch.size();
        }
    }

    /** Prints the first records, and stores none. */
    final class DryRun implements Sink {

        private static final int RECORDS_SHOWN = 5;
        private static final int LINE_CHARS_MAX = 1_000;

        private final BucketText text;
        private final Streams streams;
        private int shown;

        DryRun(BucketText text, Streams streams) {
            this.text = text;
            this.streams = streams;
        }

        @Override
        public void store(@Nullable Bucket bucket, List<Entry> batch) {
            for (int i = 0; i < batch.size() && shown < RECORDS_SHOWN; i++, shown++) {
                streams.out().line(Excerpt.of(line(batch.get(i)), LINE_CHARS_MAX));
            }
            streams.out().flush();
        }

        /** Formats a record as {@code scan} does, with {@code --json} if the bucket is typed. */
        private String line(Entry entry) {
            byte[] key = entry.key();
            byte[] value = entry.value();
            StoredCodecs codecs = text.isTyped() && text.reads(key, value) ? text.codecs() : null;
            return codecs == null
                    ? KeyText.show(key, false) + "\t" + KeyText.show(value, false)
                    : new TypedJson(codecs).entry(key, value, entry.expiry(), false);
        }
    }
}
