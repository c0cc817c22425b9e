package dev.logkv.cli.transfer;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.option.TypedJson;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.RecordReader;
import dev.logkv.engine.tool.StoredCodecs;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The target of {@code import --dry-run}: prints the first records, and stores none. Not
 * thread-safe.
 */
final class DryRun implements Importer.Target {

    private static final int RECORDS_SHOWN = 5;
    private static final int LINE_CHARS_MAX = 1_000;

    private final @Nullable BulkImport load;
    private final BucketText text;
    private final Streams streams;
    private int shown;

    /**
     * Creates the target.
     *
     * @param load the bulk load whose checks apply, or null
     */
    DryRun(@Nullable BulkImport load, BucketText text, Streams streams) {
        this.load = load;
        this.text = text;
        this.streams = streams;
    }

    @Override
    public void check(RecordReader record) throws BadRecordException {
        if (load != null) {
            load.check(record);
        }
    }

    @Override
    public void store(List<byte[]> keys, List<byte[]> values, List<@Nullable Instant> expiries) {
        for (int i = 0; i < keys.size() && shown < RECORDS_SHOWN; i++, shown++) {
            String line = line(keys.get(i), values.get(i), expiries.get(i));
            streams.out().line(Excerpt.of(line, LINE_CHARS_MAX));
        }
        streams.out().flush();
    }

    /** Formats a record as {@code scan} does, with {@code --json} if the bucket is typed. */
    private String line(byte[] key, byte[] value, @Nullable Instant expiry) {
        StoredCodecs codecs = text.isTyped() && text.reads(key, value) ? text.codecs() : null;
        return codecs == null
                ? KeyText.show(key, false) + "\t" + KeyText.show(value, false)
                : new TypedJson(codecs).entry(key, value, expiry, false);
    }
}
