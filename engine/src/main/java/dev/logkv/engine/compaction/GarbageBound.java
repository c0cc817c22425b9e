package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.Version;

/**
 * Bounds space amplification under overwrites.
 *
 * <p>The <em>backlog</em> is the data above the bottom level: the upper levels and the sealed log
 * segments. The part of it that replaces older data is garbage, which only a round into the bottom
 * level reclaims. That part is estimated from the last steps of such rounds. As the garbage nears
 * its allowance, a round becomes due; above it, writers are throttled. A store that only grows has
 * no garbage, and is not affected.
 *
 * <p>Only the compaction task updates the estimate. The queries are thread-safe.
 */
public final class GarbageBound {

    /** The allowance of a large store, as a multiple of the bottom level's size. */
    private static final double OF_BOTTOM = 1.3;

    /**
     * Units subtracted from that for the space that the backlog does not include: the active and
     * the next segment, and the output of the running flush and compaction step.
     */
    private static final double UNITS_BESIDE = 4.5;

    /** The allowance of a small store, in units. With less, a round would have too few runs. */
    private static final double UNITS_LEAST = 6;

    /** A round is due once the upper levels' garbage is this fraction of the allowance. */
    private static final double DUE = 0.7;

    /** The debt is 1 when the garbage exceeds the allowance by this fraction. */
    private static final double EXCESS = 0.3;

    /** A level 0 run counts as at most this many units, because a larger one is a bulk load. */
    private static final int UNITS_OF_RUN = 2;

    private final long unitBytes;

    /** The bytes that recent steps took from their sources, with older steps weighted less. */
    private double consumedBytes;

    /** The bytes by which the same steps enlarged the bottom level. */
    private double addedBytes;

    /** The fraction of the backlog that counts as garbage: all of it until a step shows less. */
    private volatile double garbageShare = 1;

    /**
     * @param unitBytes the size of a full log segment or a full table, whichever is larger
     */
    public GarbageBound(long unitBytes) {
        this.unitBytes = unitBytes;
    }

    /** Updates the estimate from the versions before and after a compaction step. */
    public void observe(Plan plan, Version before, Version after) {
        if (!isIntoBottom(plan)) {
            return;
        }
        long consumed = 0;
        for (Run run : new Tree(before).upper()) {
            Run rest = after.run(run.id());
            consumed += run.liveBytes() - (rest == null ? 0 : rest.liveBytes());
        }
        consumedBytes = consumedBytes / 2 + consumed;
        addedBytes = addedBytes / 2 + bottomBytes(after) - bottomBytes(before);
        if (consumedBytes > 0) {
            garbageShare = Math.clamp(1 - addedBytes / consumedBytes, 0, 1);
        }
    }

    /** Discards the estimate, because the next writes may be of another kind. */
    public void reset() {
        consumedBytes = 0;
        addedBytes = 0;
        garbageShare = 1;
    }

    /** Returns whether the upper levels must be compacted into the bottom level now. */
    public boolean isRoundDue(Version version) {
        return usedAllowance(version, 0) >= DUE;
    }

    /**
     * Returns the debt for the garbage, which is 0 up to the allowance.
     *
     * @param sealedBytes the size of the log segments that await flushing
     */
    public double debt(Version version, long sealedBytes) {
        return Math.max(0, (usedAllowance(version, sealedBytes) - 1) / EXCESS);
    }

    private double usedAllowance(Version version, long sealedBytes) {
        Tree tree = new Tree(version);
        long backlog = sealedBytes;
        for (Run run : tree.upper()) {
            long bytes = run.liveBytes();
            backlog += run.level() == 0 ? Math.min(bytes, UNITS_OF_RUN * unitBytes) : bytes;
        }
        Run bottom = tree.bottom();
        long stored = bottom == null ? 0 : bottom.liveBytes() + bottom.valueBytes();
        double allowance =
                Math.max(UNITS_LEAST * unitBytes, OF_BOTTOM * stored - UNITS_BESIDE * unitBytes);
        return garbageShare * backlog / allowance;
    }

    private static boolean isIntoBottom(Plan plan) {
        return switch (plan) {
            case Plan.Merge merge -> merge.target().level() == Version.BOTTOM;
            case Plan.Move move -> move.target().level() == Version.BOTTOM;
            default -> false;
        };
    }

    private static long bottomBytes(Version version) {
        Run bottom = new Tree(version).bottom();
        return bottom == null ? 0 : bottom.liveBytes();
    }
}
