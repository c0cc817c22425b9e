package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the holds for the store's writer and tolerates bad hold files. An unreadable hold keeps the
 * entire log, within the default limits, until it is rewritten or dropped. So it neither loses its
 * segments nor stops the store. Thread-safe.
 */
final class HoldWatch {

    private static final LogPosition BEGINNING = new LogPosition(0, 0, 0);

    private final Holds holds;
    private final Signal begun;
    private final Consumer<String> faults;

    /** Names of the unreadable holds that were already reported. Guarded by this. */
    private final Set<String> reported = new HashSet<>();

    private volatile boolean isHeld;

    /**
     * @param begun signaled when the first hold appears
     * @param faults receives one message for each unreadable hold
     */
    HoldWatch(Directory directory, Signal begun, Consumer<String> faults) {
        this.holds = new Holds(directory);
        this.begun = begun;
        this.faults = faults;
    }

    /** Reads all holds except {@linkplain Hold#marker markers}, which keep no segments. */
    synchronized List<Hold> read() throws IOException {
        List<Hold> found = new ArrayList<>();
        for (String name : holds.names()) {
            try {
                Hold hold = holds.read(name);
                if (hold != null && !hold.isMarker()) {
                    found.add(hold);
                    reported.remove(name);
                }
            } catch (IOException | LogKVException e) {
                found.add(Hold.create(name, Hold.NO_BRANCH, Hold.NO_BRANCH, BEGINNING, 0));
                if (reported.add(name)) {
                    faults.accept(
                            "the hold '%s' cannot be read, so the log is kept up to the default size and age limits; recreate the hold or delete its file. %s"
                                    .formatted(
                                            name,
                                            e instanceof LogKVException ? e.getMessage() : e));
                }
            }
        }
        boolean begins = !isHeld && !found.isEmpty();
        isHeld = !found.isEmpty();
        if (begins) {
            begun.send();
        }
        return found;
    }

    /** Returns whether the last {@link #read} found any hold. */
    boolean isHeld() {
        return isHeld;
    }
}
