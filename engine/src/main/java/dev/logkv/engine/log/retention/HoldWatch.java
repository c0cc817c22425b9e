package dev.logkv.engine.log.retention;

import dev.logkv.LogKVException;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.task.Signal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The holds as the writer of the log sees them, who asks others for nothing: a hold that cannot be
 * read keeps all there is, within the usual limits, until somebody makes it anew or drops it. So
 * nothing is lost because of it, and the store goes on. May be used by many threads.
 */
final class HoldWatch {

    private static final LogPosition BEGINNING = new LogPosition(0, 0, 0);

    private final Holds holds;
    private final Signal begun;
    private final Consumer<String> faults;

    /** Names of those that could not be read. Guarded by this. */
    private final Set<String> told = new HashSet<>();

    private volatile boolean isHeld;

    /**
     * @param begun sent when there are holds and were none
     * @param faults told in words of each hold that cannot be read, once
     */
    HoldWatch(Directory directory, Signal begun, Consumer<String> faults) {
        this.holds = new Holds(directory);
        this.begun = begun;
        this.faults = faults;
    }

    /** Reads all holds. */
    synchronized List<Hold> look() throws IOException {
        List<Hold> found = new ArrayList<>();
        for (String name : holds.names()) {
            try {
                Hold hold = holds.read(name);
                if (hold != null && !hold.isMarker()) {
                    found.add(hold);
                    told.remove(name);
                }
            } catch (IOException | LogKVException e) {
                found.add(Hold.create(name, Hold.NO_BRANCH, Hold.NO_BRANCH, BEGINNING, 0));
                if (told.add(name)) {
                    faults.accept(
                            "the hold '%s' cannot be read, and keeps as much of the log as it may: make it anew, or delete its file. %s"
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

    /** Returns whether there were any holds at the last look. */
    boolean isHeld() {
        return isHeld;
    }
}
