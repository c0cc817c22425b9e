package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Run;
import dev.logkv.engine.version.TableMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cost model for compacting upper runs into the bottom level. Such a compaction rewrites the
 * bottom level however small its input is, so it must have enough input, or reclaim enough space,
 * to be worthwhile.
 */
final class BottomLevelCost {

    /**
     * Under write load, the upper levels must have at least this fraction of the bottom level's
     * size. Each of their bytes then causes about 1.5 bytes of the bottom level to be rewritten.
     */
    private static final double UNDER_LOAD = 0.65;

    /** The same fraction for an idle store, and the lower limit of the fraction under load. */
    private static final double AT_REST = 0.15;

    /**
     * In an idle store, the upper tables must have at least this fraction of the bottom level's
     * size, however many bytes their separated values take.
     */
    private static final double LEAST = 0.02;

    /**
     * A round to discover dead values is worthwhile if the upper levels point to at least this
     * fraction of the value bytes that the bottom level points to.
     */
    private static final double VALUES_TOLD = 0.4;

    /**
     * For such a round, the values must also be this many times as large as the tables, which are
     * all rewritten.
     */
    private static final int VALUES_OF_TABLES = 8;

    /** A scan's seek in one run takes about as long as compacting this many bytes. */
    private static final long BYTES_PER_SEEK = 512;

    /**
     * Scans cause a compaction only in a store of up to this many full tables, which bounds the
     * bytes written per flush.
     */
    private static final int SCANNED_TABLES_MAX = 4;

    private BottomLevelCost() {}

    /** Returns whether a compaction into one run saves scans more time than it takes. */
    static boolean isEnoughForScans(
            List<Run> sources, @Nullable Run bottom, long scans, TreeShape shape) {
        long bytes = bytesOf(sources) + (bottom == null ? 0 : bottom.liveBytes());
        int savedSeeks = sources.size() - (bottom == null ? 1 : 0);
        return bytes <= SCANNED_TABLES_MAX * shape.tableBytes()
                && scans * savedSeeks * BYTES_PER_SEEK > bytes;
    }

    /**
     * Returns whether a compaction is worthwhile under write load. The threshold falls, down to a
     * limit, as more of the bottom level's data is in the value log. Those values are not
     * rewritten, and dead ones take space until a compaction discovers them.
     */
    static boolean isEnoughUnderLoad(List<Run> sources, @Nullable Run bottom) {
        return isEnoughUnderLoad(bytesOf(sources), bottom);
    }

    /** Like {@link #isEnoughUnderLoad(List, Run)}, given the total size of the sources. */
    static boolean isEnoughUnderLoad(long bytes, @Nullable Run bottom) {
        if (bottom == null) {
            return true;
        }
        long tables = bottom.liveBytes();
        double part = (double) tables / Math.max(1, tables + bottom.valueBytes());
        return bytes >= Math.max(AT_REST, UNDER_LOAD * part) * tables;
    }

    /**
     * Returns whether a compaction is worthwhile when the store is idle or disk space is low. The
     * sources' separated values count too, because they may replace as many bytes below. So does
     * the data that their tombstones delete, although tombstones take almost no space.
     */
    static boolean isEnoughWhenIdle(List<Run> sources, @Nullable Run bottom) {
        if (bottom == null) {
            return true;
        }
        long tables = bottom.liveBytes();
        long bytes = bytesOf(sources);
        return (bytes >= LEAST * tables && bytes + valuesOf(sources) >= AT_REST * tables)
                || deletedBytes(sources, bottom) >= AT_REST * (tables + bottom.valueBytes());
    }

    /**
     * Returns whether a round into the bottom level would write little and could discover many dead
     * values in the value log. Until such a round, those values count as live and take space.
     */
    static boolean revealsDeadValues(List<Run> sources, @Nullable Run bottom) {
        if (bottom == null || sources.isEmpty()) {
            return false;
        }
        long values = valuesOf(sources);
        long tables = bottom.liveBytes() + bytesOf(sources);
        return values >= VALUES_TOLD * bottom.valueBytes() && values >= VALUES_OF_TABLES * tables;
    }

    /**
     * Returns an upper estimate of the bytes that a compaction reclaims, assuming that each newer
     * entry replaces an older one of the same size.
     */
    static long bytesBack(List<Run> sources, @Nullable Run bottom) {
        return bottom == null
                ? 0
                : Math.min(
                        bottom.liveBytes() + bottom.valueBytes(),
                        bytesOf(sources) + valuesOf(sources) + deletedBytes(sources, bottom));
    }

    /**
     * Returns an upper estimate of the bottom level's bytes that tombstones in newer runs delete.
     */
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
