package dev.logkv.cli.option;

import dev.logkv.Range;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.KeyBounds;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The keys that a command works on. If several bounds are given, a key must meet all of them. */
public final class BoundArguments {

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys that begin with KEY.")
    private @Nullable String prefix;

    @Option(names = "--from", paramLabel = "KEY", description = "Only KEY and greater keys.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "KEY", description = "Only keys less than KEY.")
    private @Nullable String to;

    /** Whether any bound was given. */
    public boolean areGiven() {
        return prefix != null || from != null || to != null;
    }

    /** Returns the range, whose bounds were given as text or as hexadecimal digits. */
    public Range range(boolean isHex) {
        return KeyBounds.range(bytes(prefix, isHex), bytes(from, isHex), bytes(to, isHex));
    }

    private static byte @Nullable [] bytes(@Nullable String bound, boolean isHex) {
        return bound == null ? null : KeyText.parse(bound, isHex);
    }
}
