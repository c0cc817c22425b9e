package dev.logkv.cli.option;

import dev.logkv.LogKVException;
import dev.logkv.cli.command.Stores;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which store a command writes to, and how long it waits for others that have it open. */
public final class StoreArguments extends StoreDirectory {

    /** Name of the option to wait; a store that is open already needs none. */
    public static final String WAIT = "--wait";

    private static final long LOOK_MILLIS = 20;

    @Option(
            names = WAIT,
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "If the store is open elsewhere, wait up to TIME for it, such as 5s."
                            + " Default: fail immediately.")
    private @Nullable Duration patience;

    /** Opens the store, and creates it when there is none. */
    public Stores.Session open() {
        return whenClosed(() -> stores().open(directory()));
    }

    /** Opens the store; when there is none, that is an error and nothing is created. */
    public Stores.Session openExisting() {
        return whenClosed(() -> stores().openExisting(directory()));
    }

    private Stores.Session whenClosed(Supplier<Stores.Session> opening) {
        long begun = System.nanoTime();
        while (true) {
            try {
                return opening.get();
            } catch (LogKVException.Locked e) {
                if (patience == null
                        || e.getCause() != null // it cannot be locked at all
                        || patience.minusNanos(System.nanoTime() - begun).isNegative()) {
                    throw e;
                }
                pause(e);
            }
        }
    }

    private static void pause(LogKVException.Locked locked) {
        try {
            Thread.sleep(LOOK_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw locked;
        }
    }
}
