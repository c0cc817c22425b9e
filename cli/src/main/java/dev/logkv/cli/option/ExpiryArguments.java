package dev.logkv.cli.option;

import dev.logkv.Expiry;
import java.time.Duration;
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

    /**
     * Returns the expiry of a write.
     *
     * @param isUpdate whether the new value derives from the old one, and so keeps its expiry by
     *     default
     */
    public Expiry expiry(boolean isUpdate) {
        if (timeToLive == null) {
            return keeps || isUpdate ? Expiry.keep() : Expiry.never();
        }
        return keeps ? Expiry.keepOrAfter(timeToLive) : Expiry.after(timeToLive);
    }
}
