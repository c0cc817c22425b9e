package dev.logkv.server.connection;

/**
 * What a request keeps between its attempts, once it has parked or was postponed. Only the event
 * loop changes it, except for {@link #giveUp}.
 */
public final class Retry {
    /** Where a request on one shard runs. It only moves down this list. */
    public enum Place {
        ANY,
        /** It writes more than a shard thread holds, but perhaps no more than one commit takes. */
        LOOP_IF_SMALL,
        /** It commits in parts, for which the event loop must not wait. */
        THREAD,
        /** It needs the node, or all of a command's memory. */
        LOOP
    }

    private final long seed;
    private int parks;
    private Place place = Place.ANY;
    private long undoneNanos;
    private volatile boolean isGivenUp;

    public Retry(long seed) {
        this.seed = seed;
    }

    /** Returns the seed of its random choices, so that each attempt makes the same ones. */
    public long seed() {
        return seed;
    }

    /** Returns how often it has waited. */
    public int parks() {
        return parks;
    }

    /** Returns the time of the attempts that were undone. */
    public long undoneNanos() {
        return undoneNanos;
    }

    /** Counts an attempt that was undone. */
    public void park(long attemptNanos) {
        parks++;
        countUndone(attemptNanos);
    }

    /**
     * Adds the time of an undone attempt without counting a park. A wait for a rank tree thus does
     * not use up the parks that the request has for disk reads.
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

    /** Records that the request reads more than can be loaded for it. */
    public void giveUp() {
        isGivenUp = true;
    }

    public boolean isGivenUp() {
        return isGivenUp;
    }
}
