package dev.logkv.server.connection;

/**
 * What a request keeps between its attempts, once it has parked or was postponed. Only the event
 * loop changes it, except for {@link #giveUp}.
 */
public final class Retry {
    private final long seed;
    private int parks;
    private boolean needsLoop;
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
        undoneNanos += attemptNanos;
    }

    /** Records that a shard thread has postponed the request. */
    public void keepOnLoop() {
        needsLoop = true;
    }

    public boolean needsLoop() {
        return needsLoop;
    }

    /** Records that the request reads more than can be loaded for it. */
    public void giveUp() {
        isGivenUp = true;
    }

    public boolean isGivenUp() {
        return isGivenUp;
    }
}
