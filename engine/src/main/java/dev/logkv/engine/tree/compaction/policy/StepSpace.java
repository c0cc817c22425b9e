package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.tree.compaction.Relocation;
import dev.logkv.engine.tree.compaction.Tree;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.SegmentMeta;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.List;
import java.util.Set;

/**
 * Estimates the free disk space that compactions need. A compaction needs space before it reclaims
 * any: a step writes its output before anything is deleted, and an input table is deleted only
 * after it has been read to its end.
 */
public final class StepSpace {

    /**
     * Free space that suffices for a normal step, in full tables. It is more than the step writes.
     */
    private static final int STEP_TABLES = 8;

    private final TreeShape shape;

    public StepSpace(TreeShape shape) {
        this.shape = shape;
    }

    /** Returns the free space that suffices for any normal step, in bytes. */
    long plenty() {
        return STEP_TABLES * shape.tableBytes();
    }

    /**
     * Returns the free space needed for the next step of a compaction: what it may write before it
     * reclaims anything, and the same again for the log, which grows in the meantime.
     *
     * @param runs the sources and the target
     * @param leaving ids of the segments to relocate values from
     */
    long ofStep(List<Run> runs, Set<Long> leaving) {
        return Math.min(ofAll(runs, leaving), ofUsualStep(runs));
    }

    /**
     * Returns the free space needed to complete a compaction, allowing for the log as in {@link
     * #ofStep}.
     */
    long ofCompaction(List<Run> runs, Set<Long> leaving) {
        long keptUntilRead = runs.stream().mapToLong(StepSpace::largestFile).sum();
        return Math.min(ofAll(runs, leaving), keptUntilRead + ofUsualStep(runs));
    }

    private long ofUsualStep(List<Run> runs) {
        return plenty() + 2 * runs.stream().mapToLong(this::excess).sum();
    }

    private long ofAll(List<Run> runs, Set<Long> leaving) {
        return 2
                * Tree.tablesOf(runs).stream()
                        .mapToLong(table -> bytesOf(table) + Relocation.bytesIn(leaving, table))
                        .sum();
    }

    /**
     * Returns the space that writers must leave free. It suffices for the compactions in progress,
     * for compacting an upper run into the bottom level, and for relocating the values of one
     * segment.
     */
    public long reserved(Version version) {
        Tree tree = new Tree(version);
        long underWay =
                tree.underWay().stream()
                        .mapToLong(compaction -> ofCompaction(tree.runsOf(compaction), Set.of()))
                        .max()
                        .orElse(0);
        long largest = version.runs().stream().mapToLong(StepSpace::largestFile).max().orElse(0);
        long least =
                Math.min(
                        ofAll(version.runs(), Set.of()), 2 * largest + ofUsualStep(version.runs()));
        long values = version.segments().stream().mapToLong(SegmentMeta::liveBytes).min().orElse(0);
        return Math.max(underWay, least) + values;
    }

    /**
     * Returns the free space that suffices to relocate the live values of any one segment. Segments
     * with a single live value are ignored, because they are deleted without relocation once that
     * value is dead.
     */
    public static long ofAnyRelocation(Version version) {
        return Relocation.SPACE_PART
                * version.segments().stream()
                        .filter(segment -> segment.liveCount() > 1)
                        .mapToLong(SegmentMeta::liveBytes)
                        .max()
                        .orElse(0);
    }

    /**
     * Returns how many extra bytes a step may write because a table is <i>oversized</i>: larger
     * than a step. It has a large value, or was written when the store had more disk space.
     */
    private long excess(Run run) {
        long largest = largestFile(run);
        return largest > shape.stepBytes() ? largest - shape.tableBytes() : 0;
    }

    private static long largestFile(Run run) {
        return run.tables().stream()
                .mapToLong(table -> table.properties().fileBytes())
                .max()
                .orElse(0);
    }

    /**
     * Returns the estimated remaining bytes of a table. An oversized table counts in full, because
     * its large value may be on either side of the cut.
     */
    long bytesOf(TableMeta table) {
        long fileBytes = table.properties().fileBytes();
        return fileBytes > shape.stepBytes() ? fileBytes : table.liveBytes();
    }
}
