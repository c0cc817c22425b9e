package dev.logkv.cli.option;

import dev.logkv.Range;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.KeyBounds;
import dev.logkv.engine.tool.IndexReader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options {@code --prefix}, {@code --from} and {@code --to}. A key must match all bounds that
 * are given.
 */
public final class BoundArguments {

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys that begin with KEY.")
    private @Nullable String prefix;

    @Option(names = "--from", paramLabel = "KEY", description = "Only KEY and greater keys.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "KEY", description = "Only keys less than KEY.")
    private @Nullable String to;

    /** Returns whether any bound was given. */
    public boolean areGiven() {
        return prefix != null || from != null || to != null;
    }

    /**
     * Parses the bounds, and returns a function that encodes them as a key range for a given
     * bucket.
     */
    public Function<BucketText, Range> range(Function<String, Field> parser) {
        Field start = prefix == null ? null : parser.apply(prefix);
        Field lower = from == null ? null : parser.apply(from);
        Field upper = to == null ? null : parser.apply(to);
        return text -> text.range(start, lower, upper);
    }

    /**
     * Returns the range of index entries whose index key is {@code equal}, or if {@code equal} is
     * null, the range that the bounds select.
     */
    Range range(IndexReader index, @Nullable String equal) {
        byte[] start = BucketText.indexBound(index, equal == null ? prefix : equal, equal == null);
        byte[] lower = BucketText.indexBound(index, from, false);
        byte[] upper = BucketText.indexBound(index, to, false);
        if (lower != null && upper != null) {
            index.checkRange(lower, upper);
        }
        return KeyBounds.range(start, lower, upper);
    }

    /**
     * Returns the only one of {@code --from} and {@code --to}, if there is no prefix either;
     * otherwise null.
     */
    public @Nullable String lone() {
        return prefix != null || (from != null && to != null) ? null : from != null ? from : to;
    }
}
