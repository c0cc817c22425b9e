package dev.logkv.cli.option;

import dev.logkv.Range;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.KeyBounds;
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

    /** Returns the range, parsing the bounds as text or as hexadecimal. */
    public Range range(boolean isHex) {
        return KeyBounds.range(bytes(prefix, isHex), bytes(from, isHex), bytes(to, isHex));
    }

    /** Returns the range, parsing the bounds as the keys of a typed bucket or their beginnings. */
    public Range range(TypedJson json) {
        return KeyBounds.range(bytes(prefix, json), bytes(from, json), bytes(to, json));
    }

    private static byte @Nullable [] bytes(@Nullable String bound, TypedJson json) {
        return bound == null ? null : json.parseKey(bound, /* isPrefix= */ true);
    }

    private static byte @Nullable [] bytes(@Nullable String bound, boolean isHex) {
        return bound == null ? null : KeyText.parse(bound, isHex);
    }
}
