package dev.logkv.cli.option;

import dev.logkv.Range;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a scan: bounds, direction and limit. */
public final class RangeArguments {

    @Mixin private BoundArguments bounds;

    @Option(names = "--reverse", description = "Start with the greatest key.")
    private boolean reverse;

    @Option(names = "--limit", paramLabel = "N", description = "At most N entries.")
    private long limit = Long.MAX_VALUE;

    /** Returns the range, parsing the bounds as text or as hexadecimal. */
    public Range range(boolean isHex) {
        return directed(bounds.range(isHex));
    }

    /** Returns the range, parsing the bounds as the keys of a typed bucket. */
    public Range range(TypedJson json) {
        return directed(bounds.range(json));
    }

    private Range directed(Range keys) {
        Range range = keys.limit(limit);
        return reverse ? range.reversed() : range;
    }
}
