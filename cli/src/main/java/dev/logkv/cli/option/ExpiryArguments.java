package dev.logkv.cli.option;

import dev.logkv.Expiry;
import dev.logkv.cli.console.Streams;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --ttl} and {@code --keep-ttl} of the commands that update a value. */
public final class ExpiryArguments {

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Time after which the new value expires: 500ms, 30s, 10m, 2h, 7d or ISO 8601 like PT1H30M.")
    private @Nullable Duration timeToLive;

    @Option(
            names = "--keep-ttl",
            description =
                    "Keep the expiry of the old value. --ttl then applies only if there is none.")
    private boolean keeps;

    public Expiry expiry() {
        if (timeToLive == null) {
            return keeps ? Expiry.keep() : Expiry.never();
        }
        return keeps ? Expiry.keepOrAfter(timeToLive) : Expiry.after(timeToLive);
    }

    /** Warns after a write if the overwritten entry had an expiry, and the new one has none. */
    public void warnIfDropped(String key, @Nullable Instant old, Streams streams) {
        if (old != null && timeToLive == null && !keeps) {
            streams.say(
                    "the expiry of '%s' at %s was dropped; --keep-ttl keeps an expiry, and --ttl sets one"
                            .formatted(key, old));
        }
    }
}
