package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compaction triggers and compaction debt: decides when an upper level has enough runs to be
 * compacted, and measures how far compaction is behind.
 *
 * <p>A level is full at the trigger count of runs ({@link TreeShape#runsPerLevel()}). Under write
 * load, its compaction is postponed if, before it has twice that many runs, it will be large enough
 * to be compacted directly into the bottom level. The alternative, compacting it into the next
 * level, writes all its data one more time and delays compactions into the bottom. It also
 * persists: while level 1 has runs, the newer runs of level 0 cannot bypass it.
 */
final class LevelTriggers {

    /** Under write load, a level may have this many times the trigger count of runs. */
    private static final int USUAL = 2;

    /**
     * A full level is compacted into the bottom level immediately if it has this many times the
     * size that makes such a round worthwhile. The larger the level, the lower the write
     * amplification.
     */
    private static final double PLENTY = 1.5;

    /**
     * The upper levels may be this many times the size of the bottom level without debt. Nearly all
     * of that may be garbage, and more of it makes a round take longer.
     */
    private static final double ABOVE_BOTTOM = 1.5;

    /** The debt when the upper levels are twice their allowed size. */
    private static final int DEBT_OF_SPACE = 2;

    private final TreeShape shape;

    LevelTriggers(TreeShape shape) {
        this.shape = shape;
    }

    /** Returns whether a level must be compacted now. */
    boolean isFull(Tree tree, int level, PickerInput input) {
        List<Run> waiting = waiting(tree, level);
        return waiting.size() >= shape.runsPerLevel()
                && (input.pressure().isEager()
                        || isHeldUp(tree, level)
                        || !isSoonEnough(waiting, tree.bottom())
                        || (!tree.isBottomBusy() && isPlenty(waiting, tree.bottom())));
    }

    /**
     * Returns whether level 0 is large enough to compact regardless of its run count. A bulk load
     * is a single run, and few others may follow for a long time.
     */
    boolean isLarge(Tree tree) {
        List<Run> waiting = waiting(tree, 0);
        return BottomLevelCost.bytesOf(waiting) >= shape.runsPerLevel() * shape.tableBytes()
                && isPlenty(waiting, tree.bottom());
    }

    /**
     * Returns whether runs waiting in lower levels keep level 0 from going directly to the bottom
     * level.
     */
    private static boolean isHeldUp(Tree tree, int level) {
        return level == 0
                && tree.upper().stream().anyMatch(run -> run.level() > 0 && run.into() == 0);
    }

    /**
     * Returns whether a level that keeps receiving runs of this average size will justify a bottom
     * round before it reaches its run limit.
     */
    private boolean isSoonEnough(List<Run> waiting, @Nullable Run bottom) {
        long bytes = BottomLevelCost.bytesOf(waiting);
        return bottom != null
                && waiting.size() < usualRuns()
                && BottomLevelCost.isEnoughUnderLoad(bytes / waiting.size() * usualRuns(), bottom);
    }

    /**
     * Returns whether these runs exceed the size needed for a bottom round so far that waiting
     * would gain little.
     */
    private static boolean isPlenty(List<Run> waiting, @Nullable Run bottom) {
        return BottomLevelCost.isEnoughUnderLoad(
                (long) (BottomLevelCost.bytesOf(waiting) / PLENTY), bottom);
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
     * Returns the debt due to the size of the upper levels. They may always contain twice the
     * trigger count of level 0 runs, however large those are, because no compaction may be due
     * before that.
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

    /** Returns the runs of a level that are not part of a round. */
    private static List<Run> waiting(Tree tree, int level) {
        return tree.complete(level).stream().filter(run -> run.into() == 0).toList();
    }

    private int usualRuns() {
        return USUAL * shape.runsPerLevel();
    }
}
