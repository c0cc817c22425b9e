package dev.logkv.cli.option;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Streams;
import dev.logkv.cli.record.BucketText;
import dev.logkv.engine.tool.IndexReader;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a scan: index, bounds, direction and limit. */
public final class RangeArguments {

    /** The entries that the options select. */
    public interface Selection {
        /** Returns a source of cursors over the selected entries of a snapshot. */
        Supplier<Cursor> in(LogKV db, Snapshot snapshot) throws IOException;
    }

    @Mixin private BoundArguments bounds;

    @Option(
            names = "--index",
            paramLabel = "INDEX",
            description =
                    "Select and order the records of a typed bucket by an index. The bounds are then keys of that index.")
    private @Nullable String index;

    @Option(
            names = "--equal",
            paramLabel = "KEY",
            description = "With --index: only records with this index key.")
    private @Nullable String equal;

    @Option(names = "--reverse", description = "Start with the greatest key.")
    private boolean reverse;

    @Option(names = "--limit", paramLabel = "N", description = "At most N entries.")
    private long limit = Long.MAX_VALUE;

    /** Validates the options and returns their selection. Call this before opening the store. */
    public Selection select(
            BucketArguments bucket, HexArgument hex, JsonArgument json, Streams streams) {
        String name = index;
        if (equal != null && (name == null || bounds.areGiven())) {
            throw CommandFailure.usage(
                    "--equal needs --index, and cannot be used with --prefix, --from or --to");
        }
        if (name != null) {
            return (db, snapshot) -> byIndex(db, snapshot, bucket.existing(db), name, streams);
        }
        Function<BucketText, Range> keys = bounds.range(bound -> json.key(bound, hex));
        return (db, snapshot) -> {
            Bucket source = bucket.existing(db);
            Range range = directed(keys.apply(bucket.text(db)));
            return () -> snapshot.scan(source, range);
        };
    }

    private Supplier<Cursor> byIndex(
            LogKV db, Snapshot snapshot, Bucket source, String name, Streams streams)
            throws IOException {
        IndexReader reader;
        try {
            reader = new IndexReader(db, snapshot, source.name(), name);
        } catch (IllegalStateException e) {
            throw CommandFailure.unusable(String.valueOf(e.getMessage()));
        }
        Range range = directed(bounds.range(reader, equal));
        String doubt = reader.doubt();
        if (doubt != null) {
            streams.say(
                    "the index '%s' %s. Records may be missing, or listed although they do not match; the program checks the index when it opens the bucket"
                            .formatted(name, doubt));
        }
        return () -> reader.scan(range);
    }

    private Range directed(Range keys) {
        Range range = keys.limit(limit);
        return reverse ? range.reversed() : range;
    }
}
