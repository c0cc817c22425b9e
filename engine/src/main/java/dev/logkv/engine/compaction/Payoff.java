package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates whether it pays to merge upper runs into the bottom. Such a merge rewrites the bottom,
 * however little goes into it.
 */
final class Payoff {

    /**
     * Under load a merge pays if the upper levels have at least this fraction of the bottom's size.
     * Each of their bytes then costs about one and a half bytes of the bottom.
     */
    private static final double UNDER_LOAD = 0.65;

    /** The same fraction when nobody writes. Under load it is never lower than this. */
    private static final double AT_REST = 0.15;

    /**
     * When nobody writes, the upper tables must have at least this fraction of the bottom's size,
     * however many values lie outside the tables.
     */
    private static final double LEAST = 0.02;

    /**
     * It pays to find out which values are dead if those of the upper levels take at least this
     * fraction of what those of the bottom take.
     */
    private static final double VALUES_TOLD = 0.4;

    /**
     * For that, the values must also be this many times as large as the tables, which are all
     * rewritten.
     */
    private static final int VALUES_OF_TABLES = 8;

    /** A scan's seek in one run takes about as long as compacting this many bytes. */
    private static final long BYTES_PER_SEEK = 512;

    /**
     * Scans cause a compaction only in a store of up to this many full tables, which bounds the
     * bytes written per flush.
     */
    private static final int SCANNED_TABLES_MAX = 4;

    private Payoff() {}

    /** Returns whether a compaction into one run saves scans more time than it takes. */
    static boolean isEnoughForScans(
            List<Run> sources, @Nullable Run bottom, long scans, TreeShape shape) {
        long bytes = bytesOf(sources) + (bottom == null ? 0 : bottom.liveBytes());
        int savedSeeks = sources.size() - (bottom == null ? 1 : 0);
        return bytes <= SCANNED_TABLES_MAX * shape.tableBytes()
                && scans * savedSeeks * BYTES_PER_SEEK > bytes;
    }

    /**
     * Returns whether a merge pays while others write. The larger the part of the bottom that is
     * values outside its tables, the sooner it does, within limits. Those values are not rewritten,
     * and the dead ones take space until a merge finds them.
     */
    static boolean isEnoughUnderLoad(List<Run> sources, @Nullable Run bottom) {
        return isEnoughUnderLoad(bytesOf(sources), bottom);
    }

    /** See {@link #isEnoughUnderLoad(List, Run)}, for so many bytes of sources. */
    static boolean isEnoughUnderLoad(long bytes, @Nullable Run bottom) {
        if (bottom == null) {
            return true;
        }
        long tables = bottom.liveBytes();
        double part = (double) tables / Math.max(1, tables + bottom.valueBytes());
        return bytes >= Math.max(AT_REST, UNDER_LOAD * part) * tables;
    }

    /**
     * Returns whether a merge pays when nobody writes, or when space is short. The values of the
     * sources count too, because as much may turn out to be dead below. So does what the deletions
     * of the sources hide, though deletions take next to no space.
     */
    static boolean isEnoughAtRest(List<Run> sources, @Nullable Run bottom) {
        if (bottom == null) {
            return true;
        }
        long tables = bottom.liveBytes();
        long bytes = bytesOf(sources);
        return (bytes >= LEAST * tables && bytes + valuesOf(sources) >= AT_REST * tables)
                || deletedBytes(sources, bottom) >= AT_REST * (tables + bottom.valueBytes());
    }

    /**
     * Returns whether a round into the bottom would write little, and could find many dead values
     * outside the tables. Until it does, they take space and nobody knows.
     */
    static boolean isToldWhatIsDead(List<Run> sources, @Nullable Run bottom) {
        if (bottom == null || sources.isEmpty()) {
            return false;
        }
        long values = valuesOf(sources);
        long tables = bottom.liveBytes() + bytesOf(sources);
        return values >= VALUES_TOLD * bottom.valueBytes() && values >= VALUES_OF_TABLES * tables;
    }

    /**
     * Returns how much space a merge can free at most: as if each newer entry replaced an older one
     * of the same size.
     */
    static long bytesBack(List<Run> sources, @Nullable Run bottom) {
        return bottom == null
                ? 0
                : Math.min(
                        bottom.liveBytes() + bottom.valueBytes(),
                        bytesOf(sources) + valuesOf(sources) + deletedBytes(sources, bottom));
    }

    /** Returns about how much of the bottom the deletions of newer runs hide, at most. */
    private static long deletedBytes(List<Run> sources, Run bottom) {
        long all = bottom.liveBytes() + bottom.valueBytes();
        long perEntry = all / Math.max(1, bottom.entries());
        long bytes = 0;
        for (Run source : sources) {
            for (TableMeta table : source.tables()) {
                bytes += table.properties().tombstones() * perEntry;
                if (table.properties().rangeDeletions() > 0) {
                    bytes +=
                            bottom.overlapping(table.first(), table.last()).stream()
                                    .mapToLong(TableMeta::liveBytes)
                                    .sum();
                }
            }
        }
        return Math.min(bytes, all);
    }

    static long bytesOf(List<Run> runs) {
        return runs.stream().mapToLong(Run::liveBytes).sum();
    }

    private static long valuesOf(List<Run> runs) {
        return runs.stream().mapToLong(Run::valueBytes).sum();
    }
}
