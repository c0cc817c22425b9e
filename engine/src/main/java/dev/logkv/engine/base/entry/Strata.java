package dev.logkv.engine.base.entry;

import java.util.random.RandomGenerator;

/**
 * The points of a stratified sample: one at a random position in each interval of a given width.
 * Evenly spaced points could fall into step with a pattern in the data. Not thread-safe.
 */
public final class Strata {

    private final double width;
    private final RandomGenerator random;
    private long index;
    private double point;

    public Strata(double width, RandomGenerator random) {
        this.width = width;
        this.random = random;
        this.point = width * random.nextDouble();
    }

    /** Returns the position of the next point. */
    public double next() {
        return point;
    }

    /** Advances past all points before a position, and returns how many there were. */
    public int takeBefore(double position) {
        int count = 0;
        while (point < position) {
            count++;
            point = width * (++index + random.nextDouble());
        }
        return count;
    }
}
