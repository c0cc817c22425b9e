package dev.logkv.server.connection;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state that a request keeps when it is undone to run again later: after it has <i>parked</i>
 * (waited for a disk read), or was postponed for another reason. Only the event loop changes this
 * state, except for {@link #giveUp}.
 */
public final class Retry {
    /**
     * The thread on which a single-shard request must run. A request's place can only advance, in
     * the order in which the constants are declared.
     */
    public enum Place {
        ANY,
        /**
         * On the event loop, because the writes exceed a shard thread's memory limit. The request
         * stays on the loop only if its writes fit into one commit.
         */
        LOOP_IF_SMALL,
        /** On a shard thread, because the event loop must not wait for several commits. */
        THREAD,
        /** On the event loop, because the request needs node state or the full memory limit. */
        LOOP
    }

    /** How long a request waits before it checks again whether its search index is built. */
    public static final long INDEX_WAIT_MILLIS = 20;

    private final long seed;

    /** The {@link System#nanoTime} at which the request first waited for an index, or null. */
    private @Nullable Long indexAwaitedNanos;

    private int parks;
    private Place place = Place.ANY;
    private long undoneNanos;
    private volatile boolean isGivenUp;

    public Retry(long seed) {
        this.seed = seed;
    }

    /**
     * Returns the seed of the request's random choices, so that each attempt makes the same ones.
     */
    public long seed() {
        return seed;
    }

    /** Returns how many times the request has parked. */
    public int parks() {
        return parks;
    }

    /** Returns the total running time of the attempts that were undone. */
    public long undoneNanos() {
        return undoneNanos;
    }

    /** Counts a park, and adds the running time of the undone attempt. */
    public void park(long attemptNanos) {
        parks++;
        countUndone(attemptNanos);
    }

    /**
     * Adds the time of an undone attempt without counting a park. Waiting for a sorted set's rank
     * tree thus does not count toward the request's limit of parks.
     */
    public void countUndone(long attemptNanos) {
        undoneNanos += attemptNanos;
    }

    public Place place() {
        return place;
    }

    public void moveTo(Place next) {
        place = next;
    }

    /** Records that the request's data or rank tree cannot be prepared in the background. */
    public void giveUp() {
        isGivenUp = true;
    }

    public boolean isGivenUp() {
        return isGivenUp;
    }

    /** Records that the request waits for its search index. */
    public void awaitIndex() {
        if (indexAwaitedNanos == null) {
            indexAwaitedNanos = System.nanoTime();
        }
    }

    /** Returns whether the request began to wait for its search index at least so long ago. */
    public boolean hasAwaitedIndex(long millis) {
        return indexAwaitedNanos != null
                && System.nanoTime() - indexAwaitedNanos >= TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
