package dev.logkv.cli.option;

import dev.logkv.LogKVException;
import dev.logkv.cli.command.Stores;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The store directory and the option {@code --wait}, for commands that open a store for writing.
 */
public final class StoreArguments extends StoreDirectory {

    /** The name of the option. The shell hides it, because its store is already open. */
    public static final String WAIT = "--wait";

    private static final long POLL_MILLIS = 20;

    @Option(
            names = WAIT,
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "If the store is open elsewhere, wait up to TIME for it, such as 5s."
                            + " Default: fail immediately.")
    private @Nullable Duration patience;

    /** Opens the store, creating it if necessary. */
    public Stores.Session open() {
        return open(stores());
    }

    /** Opens the store from a source other than the command's, creating it if necessary. */
    public Stores.Session open(Stores source) {
        return whenClosed(() -> source.open(directory()));
    }

    /** Opens the store, and fails if it does not exist. */
    public Stores.Session openExisting() {
        return openExisting(stores());
    }

    /** Opens the store from a source other than the command's, and fails if it does not exist. */
    public Stores.Session openExisting(Stores source) {
        return whenClosed(() -> source.openExisting(directory()));
    }

    /**
     * Runs an action that opens the store, and retries for up to {@code --wait} while it is locked.
     */
    public <T> T whenClosed(Supplier<T> opening) {
        long begun = System.nanoTime();
        while (true) {
            try {
                return opening.get();
            } catch (LogKVException.Locked e) {
                if (patience == null
                        || e.getCause() != null // locking itself failed, so waiting cannot help
                        || patience.minusNanos(System.nanoTime() - begun).isNegative()) {
                    throw e;
                }
                pause(e);
            }
        }
    }

    private static void pause(LogKVException.Locked locked) {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw locked;
        }
    }
}
