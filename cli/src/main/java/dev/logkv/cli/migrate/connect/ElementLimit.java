package dev.logkv.cli.migrate.connect;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.console.Humanize;

/** The size of the largest element that a migration holds in memory. */
public final class ElementLimit {
    /**
     * The maximum size of one element. It leaves room for the two copies that verification holds.
     */
    public static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;

    static final String REMEDY =
            "raise -Xmx in LOGKV_JAVA_OPTIONS, or if the command shares a server's container, run it in a container of its own";

    private ElementLimit() {}

    /** Fails for an element that is too large to be held in memory. */
    public static void check(long bytes) {
        if (bytes > BYTES_MAX) {
            throw CommandFailure.unusable(
                    "the source has an element of %s, more than a sixth of this command's heap; %s"
                            .formatted(Humanize.bytes(bytes), REMEDY));
        }
    }
}
