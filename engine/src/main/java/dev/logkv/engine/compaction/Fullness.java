package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells which upper levels have so many runs that they must be merged, and how far merges are
 * behind.
 *
 * <p>While somebody writes, a full level waits for a round into the bottom if it will have enough
 * for that before it has twice the runs that make it full. If it were merged into the next level,
 * all of it would be written once more. That takes time from the rounds, and as long as level 1 has
 * runs, those of level 0 must go the same way.
 */
final class Fullness {

    /** While somebody writes, a level may hold this many times the runs that make it full. */
    private static final int USUAL = 2;

    /**
     * A full level goes into the bottom at once if it has this many times what is enough: the
     * larger it is, the fewer bytes of the bottom are written for each of its own.
     */
    private static final double PLENTY = 1.5;

    /**
     * The upper levels may hold this many times what the bottom holds. Nearly all of that may be
     * dead, and the more there is, the longer a round takes.
     */
    private static final double ABOVE_BOTTOM = 1.5;

    /** If the upper levels hold twice as much as they may, this is the debt. */
    private static final int DEBT_OF_SPACE = 2;

    private final TreeShape shape;

    Fullness(TreeShape shape) {
        this.shape = shape;
    }

    /** Returns whether a level must be merged now. */
    boolean isFull(Tree tree, int level, PickerInput input) {
        List<Run> waiting = waiting(tree, level);
        return waiting.size() >= shape.runsPerLevel()
                && (input.idle()
                        || isHeldUp(tree, level)
                        || !isSoonEnough(waiting, tree.bottom())
                        || (!tree.isBottomBusy() && isPlenty(waiting, tree.bottom())));
    }

    /**
     * Returns whether level 0 holds so much that it need not be full: a bulk load is one run, and
     * there may be few others for long.
     */
    boolean isLarge(Tree tree) {
        List<Run> waiting = waiting(tree, 0);
        return Payoff.bytesOf(waiting) >= shape.runsPerLevel() * shape.tableBytes()
                && isPlenty(waiting, tree.bottom());
    }

    /** Returns whether a level will not go into the bottom alone, because others are before it. */
    private static boolean isHeldUp(Tree tree, int level) {
        return level == 0
                && tree.upper().stream().anyMatch(run -> run.level() > 0 && run.into() == 0);
    }

    /** Returns whether these runs, and others like them, will be enough for the bottom in time. */
    private boolean isSoonEnough(List<Run> waiting, @Nullable Run bottom) {
        long bytes = Payoff.bytesOf(waiting);
        return bottom != null
                && waiting.size() < usualRuns()
                && Payoff.isEnoughUnderLoad(bytes / waiting.size() * usualRuns(), bottom);
    }

    /** Returns whether these runs are so much more than enough that waiting would gain little. */
    private static boolean isPlenty(List<Run> waiting, @Nullable Run bottom) {
        return Payoff.isEnoughUnderLoad((long) (Payoff.bytesOf(waiting) / PLENTY), bottom);
    }

    /** See {@link Picker#debt}. */
    double debt(Version version) {
        List<Run> runs = Quarantine.activeRuns(version);
        double debt = debtOfSpace(runs);
        for (int level = 0; level < Version.BOTTOM; level++) {
            int levelNumber = level;
            long count = runs.stream().filter(run -> run.level() == levelNumber).count();
            debt = Math.max(debt, (double) (count - usualRuns()) / usualRuns());
        }
        return debt;
    }

    /**
     * Returns what is owed for the size of the upper levels. They may always hold twice the runs
     * that make level 0 full, however large those are: nothing may be there to merge before that.
     */
    private double debtOfSpace(List<Run> runs) {
        double upper = 0;
        double bottom = 0;
        long largest = shape.tableBytes();
        for (Run run : runs) {
            if (run.level() == Version.BOTTOM) {
                bottom += run.liveBytes();
            } else {
                upper += run.liveBytes();
                largest = Math.max(largest, run.level() == 0 ? run.liveBytes() : 0);
            }
        }
        double usual = Math.max(ABOVE_BOTTOM * bottom, (double) usualRuns() * largest);
        return Math.max(0, DEBT_OF_SPACE * (upper - usual) / usual);
    }

    /** Returns the runs of a level that are not on their way down yet. */
    private static List<Run> waiting(Tree tree, int level) {
        return tree.complete(level).stream().filter(run -> run.into() == 0).toList();
    }

    private int usualRuns() {
        return USUAL * shape.runsPerLevel();
    }
}
