package dev.logkv.engine.store;

import dev.logkv.engine.log.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The log positions after each batch that a change feed has returned but the consumer has not
 * acknowledged. When full, it discards every second position. More batches may then be redelivered,
 * but none is skipped. Not thread-safe.
 */
final class UnacknowledgedPositions {

    private static final int PLACES_MAX = 1 << 16;

    private final Deque<LogPosition> places = new ArrayDeque<>();

    /** Adds a position, which must follow all others. */
    void add(LogPosition place) {
        if (places.size() == PLACES_MAX) {
            for (int i = 0; i < PLACES_MAX; i += 2) {
                places.removeFirst();
                places.addLast(places.removeFirst());
            }
        }
        places.addLast(place);
    }

    /**
     * Removes all positions up to a sequence number.
     *
     * @return the last position removed, or null if there is none
     */
    @Nullable LogPosition take(long sequence) {
        LogPosition last = null;
        while (!places.isEmpty() && places.getFirst().nextSequence() - 1 <= sequence) {
            last = places.removeFirst();
        }
        return last;
    }

    void clear() {
        places.clear();
    }
}
