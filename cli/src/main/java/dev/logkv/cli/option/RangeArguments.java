package dev.logkv.cli.option;

import dev.logkv.Range;
import dev.logkv.cli.record.BucketText;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a scan: bounds, direction and limit. */
public final class RangeArguments {

    @Mixin private BoundArguments bounds;

    @Option(names = "--reverse", description = "Start with the greatest key.")
    private boolean reverse;

    @Option(names = "--limit", paramLabel = "N", description = "At most N entries.")
    private long limit = Long.MAX_VALUE;

    /** Parses the bounds, and returns the range in any bucket. */
    public Function<BucketText, Range> range(HexArgument hex, JsonArgument json) {
        return bounds.range(bound -> json.key(bound, hex)).andThen(this::directed);
    }

    private Range directed(Range keys) {
        Range range = keys.limit(limit);
        return reverse ? range.reversed() : range;
    }
}
